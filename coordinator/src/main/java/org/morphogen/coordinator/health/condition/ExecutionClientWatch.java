package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.probe.AnnouncedFork;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.probe.ExecutionClientReport;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries each of the party's execution clients as soon as it answers, and logs what it lacks. Then watches for the forks that
 * they announce. Thread-safe.
 */
public final class ExecutionClientWatch implements AutoCloseable {
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ExecutionClientWatch.class);

    private final List<Watched> clients;
    private final Runnable onAmsterdam;

    /**
     * Takes over the probes.
     *
     * @param onAmsterdam runs whenever a client's newest block is one of Amsterdam or later
     */
    public ExecutionClientWatch(List<ExecutionClientProbe> probes, Runnable onAmsterdam) {
        this.clients = probes.stream().map(Watched::new).toList();
        this.onAmsterdam = onAmsterdam;
    }

    /** Returns a fork that a client announces and this release does not know. */
    public Optional<AnnouncedFork> unknownFork() {
        return clients.stream()
                .flatMap(client -> client.fork.stream())
                .filter(fork -> !fork.known())
                .findFirst();
    }

    /** Asks all clients. One thread calls this. */
    public void poll() throws InterruptedException {
        for (Watched client : clients) {
            try {
                if (client.probe.isAmsterdam()) {
                    onAmsterdam.run();
                }
                client.fork = client.probe.nextFork();
            } catch (MorphogenException e) {
                LOG.debug("Its forks are not known. {}", e.explain());
            }
            client.tryOnce();
        }
    }

    @Override
    public void close() {
        clients.forEach(client -> client.probe.close());
    }

    private static final class Watched {
        private final ExecutionClientProbe probe;
        private volatile Optional<AnnouncedFork> fork = Optional.empty();
        private boolean answered;
        private boolean logged;

        Watched(ExecutionClientProbe probe) {
            this.probe = probe;
        }

        void tryOnce() throws InterruptedException {
            if (answered) {
                return;
            }
            ExecutionClientReport report = probe.report();
            answered = report.answered();
            if (answered) {
                LOG.info("Execution client {}: {}", report.client(), report.facts());
            }
            if (answered || !logged) {
                report.warnings().forEach(warning -> LOG.warn("Execution client {}: {}", report.client(), warning));
                report.lacks()
                        .forEach(lack ->
                                LOG.warn("Execution client {} cannot feed this party: {}", report.client(), lack));
            }
            logged = true;
        }
    }
}
