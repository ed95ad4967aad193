package org.morphogen.server.listener;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import org.morphogen.server.grpc.ConnectionLimit;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/** The metrics of a process's ports, which all servers have alike. */
public final class ListenerMetrics {
    private ListenerMetrics() {}

    public static void register(MeterRegistry registry) {
        register(registry, ConnectionLimit::open, ConnectionLimit.limit());
    }

    public static void register(MeterRegistry registry, Supplier<Number> openConnections, long limit) {
        for (Refusal refusal : Refusal.values()) {
            FunctionCounter.builder("morphogen.refused", refusal, RefusalCounters::total)
                    .description("Requests that were refused or evicted to protect other callers.")
                    .tags("what", refusal.name())
                    .register(registry);
        }
        Gauge.builder("morphogen.connections.open", openConnections)
                .description("Open connections on all ports except the monitoring port.")
                .register(registry);
        Gauge.builder("morphogen.connections.limit", () -> limit)
                .description("Maximum connections that the process's heap and file descriptors allow.")
                .register(registry);
    }
}
