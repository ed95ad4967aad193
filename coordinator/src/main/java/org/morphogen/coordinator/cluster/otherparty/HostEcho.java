package org.morphogen.coordinator.cluster.otherparty;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.transport.Endpoint;

/**
 * Decides which list of the other party's coordinators this party repeats. A wallet stores a list that both parties state, so a
 * party whose every list was repeated could mark each wallet with one of its own. Thread-safe.
 */
final class HostEcho {
    /** A view lists the coordinators that run, and three of them make seven lists. */
    static final int MAX_LISTS = 7;

    static final Duration PERIOD = Duration.ofDays(1);

    /** When each accepted list was last stated. */
    private final Map<Hosts, Long> statedNanos = new HashMap<>();

    private Hosts accepted = Hosts.NONE;

    private record Hosts(List<String> coordinators, List<String> webCoordinators) {
        static final Hosts NONE = new Hosts(List.of(), List.of());

        static Hosts of(ClusterView view) {
            return new Hosts(sorted(view.getCoordinatorsList()), sorted(view.getWebCoordinatorsList()));
        }

        private static List<String> sorted(List<String> addresses) {
            return OtherHosts.wellFormed(addresses).stream()
                    .map(Endpoint::toString)
                    .sorted()
                    .toList();
        }
    }

    /** Accepts the list of the other party's view, unless it has had too many others. */
    synchronized void hear(ClusterView other, long nanos) {
        Hosts stated = Hosts.of(other);
        statedNanos.values().removeIf(last -> nanos - last >= PERIOD.toNanos());
        if (!stated.equals(Hosts.NONE) && (statedNanos.containsKey(stated) || statedNanos.size() < MAX_LISTS)) {
            statedNanos.put(stated, nanos);
            accepted = stated;
        }
    }

    /** Repeats the list of the other party's view in this party's, if it is the accepted one. */
    synchronized void state(ClusterView other, ClusterView.Builder own) {
        if (Hosts.of(other).equals(accepted)) {
            own.addAllOtherCoordinators(accepted.coordinators()).addAllOtherWebCoordinators(accepted.webCoordinators());
        }
    }
}
