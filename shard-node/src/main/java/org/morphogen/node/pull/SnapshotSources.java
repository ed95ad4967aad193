package org.morphogen.node.pull;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * The coordinators from which one snapshot can be downloaded, in order of preference, and connections to nodes that
 * have parts of it. Thread-safe. Closing it ends running downloads.
 */
public final class SnapshotSources implements AutoCloseable {
    /** Time limit for one download call to a coordinator. */
    static final Duration LONGEST_CALL = Duration.ofSeconds(60);

    /** Time without an answer after which a request for a part of a chunk counts as lost. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Bytes32 snapshot;
    private final List<SnapshotPeer> sources;
    private final Map<Endpoint, SnapshotPeer> nodes = new ConcurrentHashMap<>();
    private final Function<Endpoint, SnapshotPeer> opener;
    private final Duration timeout;

    private SnapshotSources(
            Bytes32 snapshot, List<Endpoint> coordinators, Function<Endpoint, SnapshotPeer> opener, Duration timeout) {
        this.snapshot = snapshot;
        this.sources = coordinators.stream().map(opener).toList();
        this.opener = opener;
        this.timeout = timeout;
    }

    /** Prepares connections to the coordinators at {@code endpoints}; each opens when it is first used. */
    public static SnapshotSources open(Bytes32 snapshot, List<Endpoint> endpoints, TlsSettings tls, Executor executor) {
        return open(snapshot, endpoints, tls, executor, TIMEOUT);
    }

    static SnapshotSources open(
            Bytes32 snapshot, List<Endpoint> endpoints, TlsSettings tls, Executor executor, Duration timeout) {
        return new SnapshotSources(
                snapshot,
                endpoints,
                endpoint -> new SnapshotPeer(endpoint, () -> GrpcChannels.channel(endpoint, tls, executor)),
                timeout);
    }

    /** Returns the digest of the snapshot that the coordinators serve. */
    Bytes32 snapshot() {
        return snapshot;
    }

    /** Returns another node as one that gives parts of chunks. */
    PartSource node(Endpoint endpoint) {
        return nodes.computeIfAbsent(endpoint, opener).parts(snapshot, timeout);
    }

    /** Returns the coordinators as processes that give parts of chunks. */
    List<PartSource> coordinators() {
        return sources.stream().map(source -> source.parts(snapshot, timeout)).toList();
    }

    /**
     * Runs {@code attempt} with one coordinator after the other until one succeeds; otherwise throws the failure of the
     * last one, but a {@linkplain #isRefusal refusal} only if all have refused. Gives up at once if the thread is interrupted.
     */
    <T> T tryEach(Attempt<T> attempt) {
        MorphogenException last = noneKnown();
        boolean isFirst = true;
        for (SnapshotPeer source : sources) {
            try {
                return attempt.with(source);
            } catch (MorphogenException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                last = isFirst || isRefusal(last) || !isRefusal(e) ? e : last;
                isFirst = false;
            }
        }
        throw last;
    }

    /** Whether a coordinator has answered that it has no sound file to give, rather than being busy or away. */
    public static boolean isRefusal(MorphogenException failure) {
        return failure.reason() == FailureReason.SNAPSHOT_UNKNOWN
                || failure.reason() == FailureReason.SNAPSHOT_INVALID
                || failure.reason() == FailureReason.PARTY_MISBEHAVES;
    }

    /** Returns the failure of a download that has no coordinator to ask. */
    MorphogenException noneKnown() {
        return FailureReason.UNAVAILABLE.because("No coordinator is known to serve " + snapshot.brief() + ".");
    }

    @Override
    public void close() {
        sources.forEach(SnapshotPeer::close);
        nodes.values().forEach(SnapshotPeer::close);
    }

    /** An attempt to download something from one coordinator. */
    @FunctionalInterface
    interface Attempt<T> {
        T with(SnapshotPeer source);
    }
}
