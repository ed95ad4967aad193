package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.epoch.EpochSettings;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.NodeClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SimulatedLeader;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.query.QueryLimits;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.RecoverRequest;
import org.morphogen.snapshot.ChunkId;

/**
 * Two nodes of one party on real sockets: a donor, which has followed the chain for longer than its log reaches once
 * {@link #outgrowTheLog} was called, and a receiver. Methods that change something wait until it is done.
 */
final class Pair implements AutoCloseable {
    static final int WINDOW = 6;

    private static final long MEMORY = 64L << 20;
    private static final long LOG_BYTES = 100 << 10;
    private static final QueryLimits LIMITS = new QueryLimits(64, 4096, 64);

    private final Path folder;
    private final long seed;
    private final SyntheticSnapshot snapshot;
    private final SnapshotServer server;
    private final SimulatedLeader leader;
    private final ScanEngine receiverEngine;
    private final QueryNode donor;
    private QueryNode receiver;
    private NodeClient receiverClient;
    private volatile CrashPointListener watch = CrashPointListener.NONE;
    private UnfinishedFile.Opener opener = UnfinishedDiskFile::open;

    Pair(Path folder, long seed) {
        this(
                folder,
                seed,
                new ScalarEngine(),
                new ScalarEngine(),
                new TableSpec("narrow", 32, 3, 1280, 256),
                new TableSpec("wide", 1024, 1, 3072, 2048, true));
    }

    /** Uses other tables, and engines that the caller closes. */
    Pair(Path folder, long seed, ScanEngine donorEngine, ScanEngine receiverEngine, TableSpec... tables) {
        this.receiverEngine = receiverEngine;
        this.folder = folder;
        this.seed = seed;
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), seed, tables);
        server = new SnapshotServer(snapshot.folder());
        leader = new SimulatedLeader(snapshot, new SplittableRandom(seed));
        donor = node("donor", donorEngine, UnfinishedDiskFile::open, CrashPointListener.NONE);
        donor.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
        donor.holder().awaitComplete(1);
        receiver = node("receiver", receiverEngine, opener, step -> watch.reached(step));
        receiverClient = new NodeClient(receiver.endpoint());
    }

    private QueryNode node(String name, ScanEngine engine, UnfinishedFile.Opener files, CrashPointListener steps) {
        EpochSettings epochs = new EpochSettings(WINDOW, 64 << 20, LOG_BYTES, steps);
        return new QueryNode(new Holder(0, folder.resolve(name), engine, MEMORY, files, epochs), 0, engine, LIMITS);
    }

    /** Sends blocks to the donor, and to others, until their logs no longer reach back to the snapshot. */
    void outgrowTheLog(EpochStore... others) {
        EpochStore[] nodes =
                Stream.concat(Stream.of(donorStore()), Stream.of(others)).toArray(EpochStore[]::new);
        leader.blocks(40, nodes);
        for (QueryNode node : List.of(donor, receiver)) {
            if (node == donor || others.length > 0) {
                await().ignoreExceptionsInstanceOf(UncheckedIOException.class).until(() -> !Files.exists(log(node)));
            }
        }
        leader.chain().keepNewest(3 * WINDOW);
    }

    private static Path log(QueryNode node) {
        return node.holder().directory().generation(1).path().resolve("deltas-0000000001.log");
    }

    SyntheticSnapshot snapshot() {
        return snapshot;
    }

    SimulatedLeader leader() {
        return leader;
    }

    QueryNode donor() {
        return donor;
    }

    QueryNode receiver() {
        return receiver;
    }

    /** Starts a third node, which has no assignment yet. */
    QueryNode another(String name) {
        return node(name, new ScalarEngine(), UnfinishedDiskFile::open, CrashPointListener.NONE);
    }

    EpochStore donorStore() {
        return store(donor);
    }

    EpochStore receiverStore() {
        return store(receiver);
    }

    /** Returns a node's epoch store, once the node has read it. */
    static EpochStore store(QueryNode node) {
        awaitQuickly()
                .until(() -> node.holder()
                        .generations()
                        .find(1)
                        .flatMap(HeldGeneration::store)
                        .isPresent());
        return node.holder().generations().find(1).orElseThrow().store().orElseThrow();
    }

    private static ConditionFactory awaitQuickly() {
        return await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    /** Sets how the receiver opens the files that it copies, from its next start on. */
    void disk(UnfinishedFile.Opener files) {
        opener = files;
    }

    /** Sets what observes the receiver's steps from now on. */
    void watch(CrashPointListener now) {
        watch = now;
    }

    /** Assigns these chunks to the receiver. */
    void hold(long version, List<ChunkId> chunks) {
        receiverClient
                .control()
                .hold(NodeClient.request(leader.term(), snapshot.assignment(0, 1, version, chunks, server.endpoint()))
                        .build());
        leader.holds(receiverStore(), chunks);
    }

    /** Assigns all chunks to the receiver, and waits until it has loaded them from the snapshot. */
    void holdSnapshot() {
        hold(1, snapshot.chunkIds());
        receiver.holder().awaitComplete(1);
    }

    /** The server of the snapshot's files. */
    SnapshotServer server() {
        return server;
    }

    /**
     * Makes another node copy everything from the donor, from the donor's oldest epoch on, so that it can be a donor
     * too.
     */
    void bringToHead(QueryNode node) {
        bringToHead(node, donorStore().epochs().window().getLast().epoch());
    }

    /** Like {@link #bringToHead(QueryNode)}, but the node's epochs start at {@code first}. */
    void bringToHead(QueryNode node, Epoch first) {
        node.holder().generations().hold(leader.term(), snapshot.assignment(0, 1, server.endpoint()));
        EpochStore before = store(node);
        try (NodeClient client = new NodeClient(node.endpoint())) {
            RecoverRequest.Builder command = leader.restartAt(donorStore(), snapshot.base(), donor.endpoint());
            command.getBeginAtBuilder().setEpoch(DeltaCodec.write(first));
            client.control().recover(command.build());
        }
        awaitQuickly().until(() -> store(node) != before);
        leader.catchUp(store(node));
        node.holder().awaitComplete(1);
    }

    void recover(RecoverRequest.Builder command) {
        receiverClient.control().recover(command.build());
    }

    /** Returns the status that the receiver reports. */
    GenerationStatus status() {
        return receiverClient.status().getGenerations(0);
    }

    void awaitWantsReplica() {
        awaitQuickly().until(() -> status().getWantsReplica());
    }

    void awaitComplete() {
        receiver.holder().awaitComplete(1);
        assertThat(status().getWantsReplica()).isFalse();
        // Problems on the way are cleared a moment later.
        awaitQuickly().until(() -> status().getProblem().isEmpty());
    }

    void stopReceiver() {
        receiverClient.close();
        receiver.close();
    }

    void startReceiver() {
        receiver = node("receiver", receiverEngine, opener, step -> watch.reached(step));
        receiverClient = new NodeClient(receiver.endpoint());
    }

    Path receiverFolder() {
        return folder.resolve("receiver/generations/0000000001");
    }

    List<Path> receiverFiles(String suffix) throws IOException {
        while (true) {
            try (Stream<Path> all = Files.walk(receiverFolder())) {
                return all.filter(path -> path.toString().endsWith(suffix))
                        .sorted()
                        .toList();
            } catch (UncheckedIOException e) {
                assertThat(e).hasCauseInstanceOf(NoSuchFileException.class);
            }
        }
    }

    /** Checks all chunks at every epoch of a node's window, which has at least {@code least} epochs. */
    void assertHoldsItsWindow(QueryNode node, int least) {
        List<Epoch> window =
                store(node).epochs().window().stream().map(KnownEpoch::epoch).toList();
        assertThat(window).hasSizeGreaterThanOrEqualTo(least);
        assertThat(window.getFirst()).isEqualTo(leader.chain().head());
        window.forEach(epoch -> snapshot.chunkIds().forEach(id -> assertHolds(node, id, epoch)));
    }

    void assertHolds(QueryNode node, ChunkId id, Epoch epoch) {
        EpochStore store = store(node);
        try (EpochTimeline.Pin pin = store.epochs().pin(epoch.number(), epoch.mark())) {
            assertThat(store.digest(id, pin.epoch()))
                    .as("chunk %s at %s, seed %d", id, epoch, seed)
                    .contains(leader.chain().digest(epoch, id));
        }
    }

    @Override
    public void close() {
        stopReceiver();
        donor.close();
        server.close();
    }
}
