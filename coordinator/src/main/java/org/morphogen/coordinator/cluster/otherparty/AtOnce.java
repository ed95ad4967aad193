package org.morphogen.coordinator.cluster.otherparty;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Calls all hosts of a party at once, so that the timeouts of dead ones do not add up. */
public final class AtOnce {
    private AtOnce() {}

    /** Returns the results in the hosts' order. Each call has its own thread, and so inherits no caller's deadline. */
    public static <H, T> List<T> ask(List<H> hosts, Function<H, T> call) {
        return hosts.stream()
                .gather(Gatherers.mapConcurrent(Math.max(1, hosts.size()), call))
                .toList();
    }
}
