package org.morphogen.gateway.http;

import java.util.List;
import java.util.SequencedMap;

/** The status that a gateway reports on its web page, at /readyz and in its log. Thread-safe. */
public interface GatewayStatus {
    /** Returns sentences for the user: which chain is served, who is trusted, and which features are unavailable. */
    List<String> description();

    /** Returns a text for the user with the latest block number, and that of each PIR server. */
    String progress();

    /** Returns a message for each current problem, keyed by a topic that is stable while the problem lasts. */
    SequencedMap<String, String> problems();

    /** Returns whether PIR lookups are paused by the backoff that follows a response with a bad checksum. */
    boolean isBackingOff();

    /** Ends the backoff that follows a corrupt PIR response. Call only at the user's request. */
    void resume();
}
