package org.morphogen.coordinator.health.comparison;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.ClusterState;
import org.morphogen.coordinator.generation.leader.LeaderCommands;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.coordinator.health.comparison.Evidence.Tally;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each ready node {@link SelfTest}s while this coordinator leads, as clients ask it and as entry nodes do, and reports the
 * faulty ones to the leader. No answer passes through a second node, so none is blamed for another. Thread-safe.
 */
public final class NodeTester {
    /** The pause between two rounds. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(NodeTester.class);
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    private final ClusterState cluster;
    private final KnownNodes nodes;
    private final SnapshotLibrary library;
    private final Supplier<Optional<LeaderCommands>> leader;
    private final MonotonicClock clock;
    private final Counter passed;
    private final Counter failed;
    private final SecureRandom random = new SecureRandom();
    private final DpfKeyGenerator generator = new DpfKeyGenerator(random);

    private Evidence evidence = new Evidence();
    private Optional<Snapshot> snapshot = Optional.empty();
    private volatile Set<String> puzzling = Set.of();

    private record Snapshot(Bytes32 digest, Manifest manifest) {}

    /** @param leader returns what carries out changes while this coordinator leads; empty while it does not */
    public NodeTester(
            ClusterState cluster,
            SnapshotLibrary library,
            Supplier<Optional<LeaderCommands>> leader,
            MonotonicClock clock,
            MeterRegistry registry) {
        this.cluster = cluster;
        this.nodes = cluster.watch().without(() -> cluster.faults().faulty());
        this.library = library;
        this.leader = leader;
        this.clock = clock;
        this.passed = counter("passed", registry);
        this.failed = counter("failed", registry);
    }

    private static Counter counter(String outcome, MeterRegistry registry) {
        return Counter.builder("morphogen.self.tests")
                .description("Answers to lookups of a row with both keys at one node.")
                .tag("outcome", outcome)
                .register(registry);
    }

    /** Returns a difference while many answers are wrong, and nothing shows whose fault that is. */
    public Optional<Difference> difference() {
        return Optional.of(puzzling).filter(ids -> !ids.isEmpty()).map(Difference::inSelfTests);
    }

    /** Runs one round of tests, if this coordinator leads. One thread calls this. */
    public void test() {
        Optional<LeaderCommands> leading = leader.get();
        Optional<ServedGeneration> serving =
                cluster.view().known().filter(ClusterView::hasServing).map(ClusterView::getServing);
        if (leading.isEmpty() || serving.isEmpty()) {
            evidence = new Evidence();
            puzzling = Set.of();
            return;
        }
        try {
            evidence.add(clock.nanos(), round(serving.get()));
            for (String node : evidence.faulty(hasOneNode(serving.get()))) {
                leading.get().failedSelfTests(node);
                evidence.forget(node);
            }
            puzzling = evidence.puzzling();
        } catch (MorphogenException e) {
            LOG.debug("Skipping a round of self-tests. {}", e.explain());
        }
    }

    private static boolean hasOneNode(ServedGeneration serving) {
        return serving.getShardsList().stream()
                        .flatMap(shard -> shard.getReplicasList().stream())
                        .map(Replica::getNodeId)
                        .distinct()
                        .count()
                == 1;
    }

    private Map<String, Tally> round(ServedGeneration serving) {
        int tests = evidence.testsAt(clock.nanos());
        Map<String, List<CompletableFuture<Tally>>> calls = new TreeMap<>();
        chunksByNode(serving)
                .forEach((node, chunks) -> link(node).ifPresent(link -> {
                    List<CompletableFuture<Tally>> sent = new ArrayList<>();
                    for (int i = 0; i < tests; i++) {
                        sent.add(send(serving, chunks, request -> link.query(request, DEADLINE)));
                        sent.add(send(serving, chunks, request -> link.subquery(request, DEADLINE)));
                    }
                    calls.put(node, sent);
                }));
        Map<String, Tally> round = new TreeMap<>();
        calls.forEach((node, sent) -> {
            Tally tally = sent.stream().map(CompletableFuture::join).reduce(Tally.NONE, Tally::plus);
            if (tally.wrong() > 0 && tests == 1) {
                LOG.warn("Node {} has failed a self-test. All nodes get more of them for a while.", node);
            }
            passed.increment(tally.answers() - tally.wrong());
            failed.increment(tally.wrong());
            round.put(node, tally);
        });
        return round;
    }

    private static Map<String, List<ChunkId>> chunksByNode(ServedGeneration serving) {
        Map<String, List<ChunkId>> chunks = new HashMap<>();
        for (Shard shard : serving.getShardsList()) {
            List<ChunkId> held = ViewBuilder.record(shard).chunks();
            shard.getReplicasList().stream()
                    .filter(Replica::getReady)
                    .forEach(replica -> chunks.computeIfAbsent(replica.getNodeId(), _ -> new ArrayList<>())
                            .addAll(held));
        }
        return chunks;
    }

    private Optional<NodeLink> link(String node) {
        return Optional.ofNullable(nodes.observations().get(node))
                .filter(known -> known.missed() == 0)
                .flatMap(known -> known.status().filter(NodeStatus::getSelfTests))
                .flatMap(_ -> nodes.link(node));
    }

    private CompletableFuture<Tally> send(
            ServedGeneration serving,
            List<ChunkId> chunks,
            Function<QueryRequest, CompletableFuture<AnswerRows>> path) {
        ChunkId chunk = chunks.get(random.nextInt(chunks.size()));
        SelfTest test = new SelfTest(manifest(serving).table(chunk.table()).orElseThrow(), chunk, generator, random);
        return path.apply(test.request(serving))
                .thenApply(answer -> new Tally(1, test.isPassedBy(answer) ? 0 : 1))
                .exceptionally(_ -> Tally.NONE);
    }

    private Manifest manifest(ServedGeneration serving) {
        Bytes32 digest = DeltaCodec.snapshotDigest(serving.getSnapshotDigest());
        Snapshot served = snapshot.filter(known -> known.digest().equals(digest))
                .orElseGet(() -> new Snapshot(digest, library.manifest(digest).manifest()));
        snapshot = Optional.of(served);
        return served.manifest();
    }
}
