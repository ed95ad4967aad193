package org.morphogen.gateway.http;

import java.util.List;
import java.util.SequencedMap;

/** What a gateway says of itself, on its page, at /readyz and in its log. Thread-safe. */
public interface GatewayStatus {
    /** Returns which chain this is and whose word answers are, then what wallets cannot do; a sentence each. */
    List<String> description();

    /** Returns the sentences about how far the chain is. */
    String progress();

    /** Returns what is wrong, by topics that stay the same while it lasts. */
    SequencedMap<String, String> problems();

    /** Returns whether lookups wait in the back-off after a wrong seal. */
    boolean isBackingOff();

    /** Ends that back-off, because the user says so. */
    void resume();
}
