package org.morphogen.gateway.http;

import java.util.List;
import java.util.SequencedMap;

/** This RPC endpoint's status, for three outputs: the status page, /readyz and the log. Thread-safe. */
public interface GatewayStatus {
    /**
     * Returns status messages for the user: which chain is served, who is trusted, and which features are unavailable.
     */
    List<String> description();

    /** Returns a status line with the latest block number of the gateway and of each PIR server. */
    String progress();

    /** Returns a message for each current problem, keyed by a topic that is stable while the problem lasts. */
    SequencedMap<String, String> problems();

    /** Returns whether PIR lookups are paused (exponential back-off) because a PIR response had a bad checksum. */
    boolean isBackingOff();

    /**
     * Resumes PIR lookups that were paused after a corrupt response. Call only at the user's request: the pause limits
     * what a malicious PIR server can learn by tampering.
     */
    void resume();
}
