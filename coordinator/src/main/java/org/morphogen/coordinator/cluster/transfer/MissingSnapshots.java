package org.morphogen.coordinator.cluster.transfer;

import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the snapshots that the party serves from its other coordinators, where this one lacks them: without them it
 * could not lead. Thread-safe.
 */
public final class MissingSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(MissingSnapshots.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(500);
    private static final int CONNECTIONS = 4;

    private final SnapshotLibrary library;
    private final Supplier<List<Served>> served;
    private final Supplier<List<Endpoint>> others;
    private final Function<Endpoint, ManagedChannel> connect;
    private String lastProblem = "";

    /** A snapshot that the party serves, and the name of its folder where it was published. */
    public record Served(String name, Bytes32 digest) {}

    /**
     * Creates an object that works only in {@link #fetchAll}.
     *
     * @param served returns the snapshots that this coordinator needs
     * @param others returns the addresses of the party's other coordinators
     */
    public MissingSnapshots(
            SnapshotLibrary library,
            Supplier<List<Served>> served,
            Supplier<List<Endpoint>> others,
            Function<Endpoint, ManagedChannel> connect) {
        this.library = library;
        this.served = served;
        this.others = others;
        this.connect = connect;
    }

    /** Fetches each snapshot that is missing. May take hours; one thread calls this. */
    public void fetchAll() {
        try {
            String problem = "";
            for (Served snapshot : served.get()) {
                problem = tryOne(snapshot).orElse(problem);
            }
            report(problem);
        } catch (RuntimeException e) {
            report(e.toString());
        }
    }

    /** Takes a snapshot if it is missing; returns the reason if that fails. */
    private Optional<String> tryOne(Served snapshot) {
        try {
            if (!library.has(snapshot.digest())) {
                take(snapshot);
            }
            return Optional.empty();
        } catch (MorphogenException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void report(String problem) {
        if (!problem.isEmpty() && !problem.equals(lastProblem)) {
            LOG.warn("A snapshot that the party serves is missing here and could not be fetched yet: {}", problem);
        }
        lastProblem = problem;
    }

    /** Takes a snapshot from the first coordinator that has it. */
    private void take(Served snapshot) {
        MorphogenException last = FailureReason.SNAPSHOT_UNKNOWN.because(
                "No other coordinator is running. Copy " + snapshot.name() + " into the snapshot directory.");
        for (Endpoint other : others.get()) {
            ManagedChannel channel = connect.apply(other);
            try {
                new SnapshotFetch(
                                CoordinatorSource.ofParty(other, channel, snapshot.digest()),
                                folder(snapshot),
                                FIRST_RETRY)
                        .run(snapshot.digest(), CONNECTIONS, BuildListener.SILENT);
                LOG.info("Fetched snapshot {} from coordinator {}", snapshot.name(), other);
                return;
            } catch (MorphogenException e) {
                last = e;
            } finally {
                channel.shutdownNow();
            }
        }
        throw last;
    }

    /** Returns a folder that does not exist: the name may stand for another snapshot here. */
    private Path folder(Served snapshot) {
        Path named = library.folder(snapshot.name());
        return Files.exists(named)
                ? named.resolveSibling(snapshot.name() + "-" + snapshot.digest().brief())
                : named;
    }
}
