package org.morphogen.client;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.morphogen.client.lookup.PartyHead;

/**
 * Metrics of a client for Micrometer, which the application brings: {@code new ClientMetrics(client).bindTo(registry)}. They
 * count lookups and say how far both parties are; nothing in them depends on what is looked up.
 */
public final class ClientMetrics implements MeterBinder {
    private final MorphogenClient client;

    /** Creates the metrics of this client. */
    public ClientMetrics(MorphogenClient client) {
        this.client = client;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        client.counts()
                .byOutcome()
                .forEach((outcome, count) -> FunctionTimer.builder(
                                "morphogen.client.lookups",
                                count,
                                one -> one.calls().sum(),
                                CallCounts.Count::seconds,
                                TimeUnit.SECONDS)
                        .description("Lookups and how long they took, by outcome.")
                        .tag("outcome", outcome)
                        .register(registry));
        Timer latency = Timer.builder("morphogen.client.latency")
                .description("How long answered lookups took.")
                .publishPercentileHistogram()
                .minimumExpectedValue(Duration.ofMillis(10))
                .maximumExpectedValue(Duration.ofSeconds(30))
                .register(registry);
        client.counts().onAnswered(nanos -> latency.record(nanos, TimeUnit.NANOSECONDS));
        for (int i = 0; i < 2; i++) {
            int party = i;
            Gauge.builder("morphogen.client.head", client, of -> head(of, party))
                    .description("Number of the newest block that this party answers for.")
                    .tag("party", Integer.toString(party))
                    .register(registry);
        }
    }

    private static double head(MorphogenClient client, int party) {
        PartyHead head = client.heads().get(party);
        return head.epoch().block().number();
    }
}
