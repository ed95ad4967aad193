package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.fixture.Fault;
import org.morphogen.node.fixture.Latches;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.BeginAt;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.RecoverRequest;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Endpoint;

/** Nodes that lost their disk or were stopped for long, beside a node that has followed the chain all the time. */
class LostDiskTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261201);

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private Pair pair;

    @BeforeEach
    void start() {
        pair = new Pair(folder, SEED);
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    @Test
    @Tag("slow")
    void anEmptyNodeCopiesAllChunksAndGivesTheSameAnswersAtEveryEpoch() throws IOException {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        restartReceiver(pair.snapshot().base());
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        // The node starts at the donor's oldest epoch, so it can answer the same epochs.
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        assertSameAnswers();
        assertThat(pair.receiverFiles(".rows"))
                .as("files of the snapshot that nothing needs")
                .isEmpty();
        for (int block = 0; block < 2 * Pair.WINDOW; block++) {
            pair.leader().blocks(1, pair.donorStore(), pair.receiverStore());
            pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        }
        assertSameAnswers();
    }

    @Test
    @Tag("slow")
    void nothingOfTheSnapshotIsNeededButItsManifest() {
        pair.outgrowTheLog();
        pair.server().misbehave(file -> file.endsWith(".rows") ? Fault.REFUSE : Fault.NONE);
        pair.hold(1, pair.snapshot().chunkIds());
        pair.receiverStore();
        restartReceiver(pair.snapshot().base());
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void copiedChunksAreThereAfterARestartWithoutADonor() {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        restartReceiver(pair.snapshot().base());
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.donor().close();
        for (int restart = 0; restart < 3; restart++) {
            pair.stopReceiver();
            pair.startReceiver();
            pair.awaitComplete();
            pair.assertHoldsItsWindow(pair.receiver(), 1);
            pair.leader().blocks(40, pair.receiverStore());
            pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
            pair.leader().rewind(Pair.WINDOW - 1, pair.receiverStore());
            pair.assertHoldsItsWindow(pair.receiver(), 1);
        }
    }

    @Test
    @Tag("slow")
    void aNodeThatWasStoppedForLongerThanTheWindowCopiesAllChunks() {
        pair.holdSnapshot();
        pair.leader().blocks(3, pair.donorStore(), pair.receiverStore());
        Epoch left = pair.leader().chain().head();
        pair.stopReceiver();
        pair.outgrowTheLog();
        pair.startReceiver();
        pair.receiver().holder().awaitComplete(1);
        restartReceiver(left);
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void blocksAreAppliedWhileChunksAreCopied() {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        CountDownLatch firstBlock = new CountDownLatch(1);
        pair.watch(step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN) {
                Latches.await(firstBlock);
            }
        });
        restartReceiver(pair.snapshot().base());
        EpochStore receiver = pair.receiverStore();
        pair.leader().catchUp(receiver);
        assertThat(pair.status().getChunksReady()).isLessThan(pair.status().getChunksWanted());
        while (pair.status().getChunksReady() < pair.status().getChunksWanted()) {
            pair.leader().blocks(1, pair.donorStore(), receiver);
            firstBlock.countDown();
        }
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
        pair.stopReceiver();
        pair.startReceiver();
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), 1);
    }

    @Test
    @Tag("slow")
    void aDamagedLogIsReplaced() throws IOException {
        pair.holdSnapshot();
        pair.outgrowTheLog(pair.receiverStore());
        pair.stopReceiver();
        Path log = pair.receiverFiles(".log").getFirst();
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            // The damage may include the first bytes.
            file.seek(random.nextInt(40));
            file.writeLong(random.nextLong());
        }
        pair.startReceiver();
        pair.awaitWantsReplica();
        assertThat(pair.status().hasHead()).isFalse();
        pair.recover(pair.leader()
                .donors(pair.donor().endpoint())
                .setBeginAt(BeginAt.newBuilder()
                        .setEpoch(DeltaCodec.write(
                                pair.donorStore().epochs().window().getLast().epoch()))));
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void aLateCommandDiscardsNothing() throws IOException {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        var command = pair.leader()
                .restartAt(
                        pair.donorStore(), pair.snapshot().base(), pair.donor().endpoint());
        pair.recover(command);
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        List<Path> files = pair.receiverFiles(".checkpoint");
        assertThatThrownBy(() -> pair.recover(command)).hasMessageContaining("head has changed");
        assertThatThrownBy(() -> pair.recover(command.setBeginAt(
                        command.getBeginAt().toBuilder().clearFoundDigest().build())))
                .hasMessageContaining("head has changed");
        assertThat(pair.receiverFiles(".checkpoint")).isEqualTo(files);
        assertThat(files).allMatch(Files::exists);
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void aCommandWithoutDonorsOrOfAnotherLeaderChangesNothing() {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        Epoch base = pair.snapshot().base();
        var right = pair.leader()
                .restartAt(pair.donorStore(), base, pair.donor().endpoint())
                .setTerm(5);
        pair.receiver().holder().generations().requireLeader(6, 0);
        assertThatThrownBy(() -> pair.recover(right)).hasMessageContaining("term");
        right.setTerm(6);
        pair.leader().lead(6);
        assertThatThrownBy(() -> pair.recover(right.clone().setParty(1))).hasMessageContaining("party");
        assertThatThrownBy(() -> pair.recover(right.clone().setGeneration(2))).hasMessageContaining("generation");
        assertThatThrownBy(() -> pair.recover(right.clone().clearDonors())).hasMessageContaining("donors");
        assertThatThrownBy(() -> pair.recover(right.clone().addDonors("nowhere")))
                .hasMessageContaining("donors");
        assertThatThrownBy(() -> pair.recover(
                        right.clone().addAllDonors(Collections.nCopies(DonorReplicas.MAX_ENDPOINTS, "127.0.0.1:1"))))
                .hasMessageContaining("donors");
        assertThatThrownBy(() -> pair.recover(
                        right.clone().setBeginAt(BeginAt.newBuilder().setFoundDigest(DeltaCodec.bytes(base.digest())))))
                .hasMessageContaining("32");
        assertThat(pair.receiverStore().epochs().head().epoch()).isEqualTo(base);
        pair.awaitComplete();
    }

    /** When the node can reach the donor, the donor no longer has the epoch at which the node should start. */
    @Test
    @Tag("slow")
    void aNodeWithoutTheOverflowGetsANewStartEpoch() {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        pair.recover(pair.leader().restartAt(pair.donorStore(), pair.snapshot().base(), new Endpoint("127.0.0.1", 1)));
        pair.awaitWantsReplica();
        assertThat(pair.status().hasHead()).isFalse();
        pair.leader().blocks(2 * Pair.WINDOW, pair.donorStore());
        pair.recover(pair.leader().donors(pair.donor().endpoint()));
        pair.recover(restartCommandWithoutHead());
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    @Test
    @Tag("slow")
    void anOverflowThatArrivesLaterNeedsNoCommand() {
        pair.outgrowTheLog();
        pair.holdSnapshot();
        Endpoint unreachable = new Endpoint("127.0.0.1", 1);
        pair.recover(pair.leader().restartAt(pair.donorStore(), pair.snapshot().base(), unreachable));
        pair.awaitWantsReplica();
        pair.recover(pair.leader().donors(unreachable, pair.donor().endpoint()));
        pair.leader().catchUp(pair.receiverStore());
        pair.awaitComplete();
        pair.assertHoldsItsWindow(pair.receiver(), Pair.WINDOW);
    }

    private RecoverRequest.Builder restartCommandWithoutHead() {
        var command = pair.leader()
                .restartAt(
                        pair.donorStore(), pair.snapshot().base(), pair.donor().endpoint());
        command.getBeginAtBuilder().clearFoundDigest();
        return command;
    }

    private void restartReceiver(Epoch found) {
        pair.recover(
                pair.leader().restartAt(pair.donorStore(), found, pair.donor().endpoint()));
    }

    /** Compares the answers of both nodes byte by byte. */
    private void assertSameAnswers() {
        try (QueryClient donor = new QueryClient(pair.donor().endpoint());
                QueryClient receiver = new QueryClient(pair.receiver().endpoint())) {
            for (KnownEpoch known : pair.donorStore().epochs().window()) {
                for (TableManifest table : pair.snapshot().manifest().tables()) {
                    List<List<Long>> rows = IntStream.range(0, table.ways())
                            .mapToObj(way -> random.longs(3, 0, table.rowsPerWay())
                                    .boxed()
                                    .toList())
                            .toList();
                    QueryRequest request = new TestQuery(pair.snapshot(), table, rows)
                            .at(known.epoch())
                            .to(0, 1)
                            .build();
                    assertThat(receiver.ask(request).getRows())
                            .as("%s, seed %d", known.epoch(), SEED)
                            .isEqualTo(donor.ask(request).getRows())
                            .matches(answer -> answer.getWaysCount() == table.ways());
                }
            }
        }
    }
}
