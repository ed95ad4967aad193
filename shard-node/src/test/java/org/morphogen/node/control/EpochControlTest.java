package org.morphogen.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.handover.ChunkSender;
import org.morphogen.node.handover.SendingPace;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.ChunkDigestsRequest;
import org.morphogen.protocol.v1.DeltaHeaderMessage;
import org.morphogen.protocol.v1.DeltaPieceMessage;
import org.morphogen.protocol.v1.OverflowChangeMessage;
import org.morphogen.protocol.v1.PieceDigestMessage;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.RewindRequest;
import org.morphogen.protocol.v1.WayRowNumbers;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Valid and invalid calls of the leader about epochs. Invalid calls change nothing and fail with a reason. */
class EpochControlTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261128);
    private static final ChunkId NOT_HELD = new ChunkId("t", 2, 1);

    @TempDir
    private Path folder;

    private SyntheticSnapshot snapshot;
    private TableManifest table;
    private Chain chain;
    private Holder node;
    private EpochControl control;

    @BeforeEach
    void start() {
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), SEED, new TableSpec("t", 32, 3, 384, 256));
        table = snapshot.manifest().tables().getFirst();
        chain = new Chain(snapshot, new SplittableRandom(SEED));
        node = new Holder(0, folder.resolve("node"), 1 << 20);
        control = new EpochControl(node.generations(), new ChunkSender(new SendingPace(Optional.empty())));
        List<ChunkId> held =
                snapshot.chunkIds().stream().filter(id -> !id.equals(NOT_HELD)).toList();
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.generations().hold(1, snapshot.assignment(0, 1, 1, held, server.endpoint()));
            node.awaitComplete(1);
        }
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void deltasRowsAndDigestsAgree() {
        for (int block = 0; block < 5; block++) {
            Delta delta = chain.next(200);
            assertThat(DeltaCodec.read(apply(delta).getHead())).isEqualTo(chain.head());
            assertThat(DeltaCodec.read(apply(delta).getHead())).isEqualTo(chain.head());
        }
        for (Epoch epoch : chain.epochs()) {
            ByteString rows = control.read(rows(epoch, 1, 0, 255, 256, 383).build())
                    .getWays(0)
                    .getRows();
            ByteString expected = LongStream.of(0, 255, 256, 383)
                    .mapToObj(row -> ByteString.copyFrom(chain.row(epoch, table, 1, row)))
                    .reduce(ByteString.EMPTY, ByteString::concat);
            assertThat(rows).as("%s, seed %d", epoch, SEED).isEqualTo(expected);
            assertThat(control.digests(digestsAt(epoch).build()).getChunksList())
                    .isEqualTo(digests(epoch));
        }
    }

    /** Each second row is looked for by the tag that it has at the epoch, the others by one that they do not have. */
    @Test
    void rowsWithoutTheItemAreLeftOut() {
        for (int block = 0; block < 5; block++) {
            apply(chain.next(200));
        }
        for (Epoch epoch : chain.epochs()) {
            ReadRowsRequest.Builder request = rows(epoch, 0);
            request.clearWays();
            List<Integer> leftOut = new ArrayList<>();
            List<ByteString> expected = new ArrayList<>();
            for (int way = 0; way < 2; way++) {
                WayRowNumbers.Builder numbers = WayRowNumbers.newBuilder().setWay(way);
                ByteString found = ByteString.EMPTY;
                for (int row = 0; row < 384; row++) {
                    byte[] bytes = chain.row(epoch, table, way, row);
                    long tag = RowTag.read(bytes, 0);
                    numbers.addRows(row).addTags(row % 2 == 0 ? tag : ~tag);
                    if (row % 2 == 0) {
                        found = found.concat(ByteString.copyFrom(bytes));
                    } else {
                        leftOut.add(way * 384 + row);
                    }
                }
                request.addWays(numbers);
                expected.add(found);
            }
            ReadRowsResponse answer = control.read(request.build());
            assertThat(answer.getWaysList())
                    .extracting(WayRows::getRows)
                    .as("%s, seed %d", epoch, SEED)
                    .isEqualTo(expected);
            assertThat(answer.getLeftOutList()).isEqualTo(leftOut);
        }
        ReadRowsRequest.Builder tooFewTags = rows(chain.head(), 0, 1, 2);
        tooFewTags.getWaysBuilder(0).addTags(1);
        assertRefused(FailureReason.REQUEST_INVALID, tooFewTags);
    }

    @Test
    void digestsAreOfTheChunksThatAreNamed() {
        Epoch at = DeltaCodec.read(apply(chain.next(200)).getHead());
        ChunkDigestsRequest.Builder request =
                digestsAt(at).addChunks(DeltaCodec.write(NOT_HELD)).addChunks(DeltaCodec.write(new ChunkId("t", 1, 1)));
        assertThat(control.digests(request.build()).getChunksList())
                .isEqualTo(digests(at).stream()
                        .filter(digest -> digest.getChunk().equals(request.getChunks(1)))
                        .toList())
                .hasSize(1);
        request.clearChunks().addChunks(DeltaCodec.write(NOT_HELD));
        assertThat(control.digests(request.build()).getChunksList()).isEmpty();
    }

    @Test
    void digestsAreComputedForOneCallerAtATimeAndNotForCancelledCalls() throws Exception {
        ChunkDigestsRequest request = digestsAt(chain.head()).build();
        EpochTimeline timeline =
                node.generations().find(1).orElseThrow().epochs().orElseThrow();
        Thread first = new Thread(() -> control.digests(request));
        synchronized (timeline) {
            first.start();
            await().until(() -> first.getState() == Thread.State.BLOCKED);
            assertThatThrownBy(() -> control.digests(request))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            busy -> assertThat(busy.reason()).isEqualTo(FailureReason.BUSY));
        }
        first.join();
        assertThat(control.digests(request).getChunksList()).isEqualTo(digests(chain.head()));
        try (Context.CancellableContext cancelled = Context.current().withCancellation()) {
            cancelled.cancel(null);
            assertThat(cancelled.call(() -> control.digests(request)).getChunksList())
                    .isEmpty();
        }
    }

    private static ChunkDigestsRequest.Builder digestsAt(Epoch epoch) {
        return ChunkDigestsRequest.newBuilder()
                .setTerm(1)
                .setGeneration(1)
                .setEpoch(epoch.number())
                .setEpochMark(ByteString.copyFrom(epoch.mark()));
    }

    private List<PieceDigestMessage> digests(Epoch epoch) {
        return snapshot.chunkIds().stream()
                .filter(id -> !id.equals(NOT_HELD))
                .map(id -> DeltaCodec.write(id, chain.digest(epoch, id)))
                .toList();
    }

    @Test
    void rowsThatAreNotThereAreRefused() {
        Epoch at = chain.head();
        for (long row : new long[] {-1, Long.MIN_VALUE, 384, 1L << 32, (1L << 40) + 1, Long.MAX_VALUE}) {
            assertRefused(FailureReason.REQUEST_INVALID, rows(at, 0, row));
        }
        assertRefused(FailureReason.WAY_UNKNOWN, rows(at, 3, 0));
        assertRefused(FailureReason.WAY_UNKNOWN, rows(at, -1, 0));
        assertRefused(FailureReason.CHUNK_NOT_HELD, rows(at, NOT_HELD.way(), 256));
        assertRefused(FailureReason.TABLE_UNKNOWN, rows(at, 0, 0).setTable("u"));
        assertRefused(FailureReason.GENERATION_UNKNOWN, rows(at, 0, 0).setGeneration(2));
        assertRefused(FailureReason.EPOCH_OUTSIDE_WINDOW, rows(at, 0, 0).setEpoch(-1));
        assertRefused(FailureReason.EPOCH_OUTSIDE_WINDOW, rows(at, 0, 0).setEpoch(at.number() + 1));
        assertRefused(FailureReason.EPOCH_REPLACED, rows(at, 0, 0).setEpochMark(ByteString.EMPTY));
        assertRefused(FailureReason.STALE_TERM, rows(at, 0, 0).setTerm(0));
        long[] tooMany = new long[(3 << 20) / 32 + 1];
        assertRefused(FailureReason.REQUEST_TOO_LARGE, rows(at, 0, tooMany));
    }

    private void assertRefused(FailureReason reason, ReadRowsRequest.Builder request) {
        MorphogenException refused =
                catchThrowableOfType(MorphogenException.class, () -> control.read(request.build()));
        assertThat(refused).as("no refusal with %s", reason).isNotNull();
        assertThat(refused.reason()).isEqualTo(reason);
    }

    @Test
    void wrongDeltasChangeNothing() {
        Delta delta = chain.next(200);
        var message = DeltaCodec.write(delta);
        Epoch before = snapshot.base();
        List<DeltaPieceMessage> pieces = message.getPiecesList();
        assertUnchanged(before, start(message.getHeader()), pieces.subList(1, pieces.size()));
        assertUnchanged(
                before, start(message.getHeader().toBuilder().setEpoch(-1).build()), pieces);
        assertUnchanged(
                before,
                start(message.getHeader().toBuilder()
                        .setEpoch(before.number() + 2)
                        .build()),
                pieces);
        assertUnchanged(
                before, start(message.getHeader().toBuilder().setBlockNumber(-1).build()), pieces);
        assertUnchanged(
                before, start(message.getHeader().toBuilder().clearStateRoot().build()), pieces);
        assertUnchanged(
                before, start(message.getHeader().toBuilder().clearPieces().build()), pieces);
        DeltaPieceMessage negative = pieces.getFirst().toBuilder()
                .setChunk(pieces.getFirst().getChunk().toBuilder().setIndex(-1))
                .build();
        assertUnchanged(before, start(message.getHeader()), List.of(negative));
        assertUnchanged(before, start(message.getHeader()).setParty(1), pieces);
        assertUnchanged(before, start(message.getHeader()).setTerm(-1), pieces);
        apply(delta);
        assertThatThrownBy(() -> control.rewind(RewindRequest.newBuilder()
                        .setTerm(1)
                        .setGeneration(1)
                        .setDigest(ByteString.copyFromUtf8("short"))
                        .build()))
                .isInstanceOf(MorphogenException.class);
    }

    private void assertUnchanged(Epoch head, ApplyStart.Builder start, List<DeltaPieceMessage> pieces) {
        assertThatThrownBy(() -> control.apply(
                        new DeltaReceiver.Received(start.build(), OverflowChangeMessage.getDefaultInstance(), pieces)))
                .isInstanceOf(MorphogenException.class);
        assertThat(node.generations()
                        .find(1)
                        .orElseThrow()
                        .epochs()
                        .orElseThrow()
                        .head()
                        .epoch())
                .isEqualTo(head);
    }

    private ApplyResponse apply(Delta delta) {
        var message = DeltaCodec.write(delta);
        return control.apply(new DeltaReceiver.Received(
                start(message.getHeader()).build(), message.getOverflow(), message.getPiecesList()));
    }

    private static ApplyStart.Builder start(DeltaHeaderMessage header) {
        return ApplyStart.newBuilder().setTerm(1).setGeneration(1).setHeader(header);
    }

    private static ReadRowsRequest.Builder rows(Epoch at, int way, long... rows) {
        WayRowNumbers.Builder numbers = WayRowNumbers.newBuilder().setWay(way);
        LongStream.of(rows).forEach(numbers::addRows);
        return ReadRowsRequest.newBuilder()
                .setTerm(1)
                .setGeneration(1)
                .setEpoch(at.number())
                .setEpochMark(ByteString.copyFrom(at.mark()))
                .setTable("t")
                .addWays(numbers);
    }
}
