package org.morphogen.client;

import java.util.List;
import org.morphogen.transport.Endpoint;

/**
 * Keeps the parties' hosts from one run of a client to the next, so that it can start while those in its settings are
 * down. A key names one party beside the other. Implementations are thread-safe, and do not fail.
 */
public interface HostMemory {
    HostMemory NONE = new HostMemory() {
        @Override
        public List<Endpoint> recall(String key) {
            return List.of();
        }

        @Override
        public void keep(String key, List<Endpoint> hosts) {}
    };

    /** Returns what was kept last; nothing if that is missing or damaged. */
    List<Endpoint> recall(String key);

    /** Replaces a party's hosts by a list that both parties state. */
    void keep(String key, List<Endpoint> hosts);
}
