package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.engine.HostEngine;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.row.BytesN;
import org.morphogen.server.fairness.Peer;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.KeyInWays;
import org.morphogen.transport.TlsSettings;

/** A node returns the items under keys, and refuses what is beyond its bounds. */
class PlainReadsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("a key that the table has");
    private static final byte[] VALUE = {1, 2, 3};

    @TempDir
    private Path folder;

    @ParameterizedTest
    @MethodSource("org.morphogen.node.query.BatchCodeQueryTest#engines")
    @Tag("slow")
    void withEveryEngine(HostEngine engine) {
        SyntheticSnapshot snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"), 1, PlainReadsTest::plant, new TableSpec("wide", 2048, 3, 256, 128));
        try (QueryNode node = new QueryNode(0, folder.resolve("node"), engine, new QueryLimits(64, 4096, 16));
                SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.holder().awaitComplete(1);
            ManagedChannel channel = GrpcChannels.channel(node.endpoint(), TlsSettings.NONE, Runnable::run);
            try {
                PlainRequest request = request(snapshot);
                assertThat(QueryServiceGrpc.newBlockingStub(channel)
                                .readPlain(request)
                                .getKeysList())
                        .hasSize(request.getKeysCount())
                        .startsWith(PlainItems.newBuilder()
                                .addItems(ByteString.copyFrom(VALUE))
                                .build())
                        .filteredOn(key -> key.getItemsCount() > 0)
                        .hasSize(1);
                assertRefusals(channel, request);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Puts the value into the key's row of way 1. */
    private static void plant(TableAddressing addressing, int way, long firstRow, byte[] rows) {
        long row = addressing.row(1, KEY.toByteArray()) - firstRow;
        if (way == 1 && row >= 0 && row < 128) {
            new BytesN(2048).encode(addressing.tag(KEY.toByteArray()), VALUE, rows, (int) row * 2048);
        }
    }

    /** Asks for the key in all ways, then in those without it, and for more absent keys than fit into 1 KiB. */
    private static PlainRequest request(SyntheticSnapshot snapshot) {
        List<KeyInWays> keys = IntStream.range(0, 300)
                .mapToObj(i -> new KeyInWays(i < 2 ? KEY : KEY.concat(ByteString.copyFromUtf8("" + i)), i == 1 ? 5 : 7))
                .toList();
        return PlainRequest.newBuilder()
                .setGeneration(1)
                .setEpoch(snapshot.base().number())
                .setEpochMark(ByteString.copyFrom(snapshot.base().mark()))
                .setTable("wide")
                .addAllKeys(KeyInWays.encode(keys))
                .build();
    }

    private static void assertRefusals(ManagedChannel channel, PlainRequest right) {
        BiConsumer<FailureReason, Consumer<PlainRequest.Builder>> refused = (reason, change) -> {
            PlainRequest.Builder wrong = right.toBuilder();
            change.accept(wrong);
            assertThatThrownBy(() -> QueryServiceGrpc.newBlockingStub(channel).readPlain(wrong.build()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            e -> assertThat(FailureCodec.fromStatus("node", e).reason())
                                    .isEqualTo(reason));
        };
        refused.accept(FailureReason.GENERATION_UNKNOWN, request -> request.setGeneration(2));
        refused.accept(FailureReason.EPOCH_OUTSIDE_WINDOW, request -> request.setEpoch(99));
        refused.accept(FailureReason.TABLE_UNKNOWN, request -> request.setTable("other"));
        refused.accept(FailureReason.REQUEST_INVALID, PlainRequest.Builder::clearKeys);
        refused.accept(
                FailureReason.REQUEST_INVALID,
                request -> request.getKeysBuilder(1).setShared(-1));
        refused.accept(
                FailureReason.REQUEST_INVALID,
                request -> request.getKeysBuilder(1).setSuffix(ByteString.copyFrom(new byte[64])));
        refused.accept(
                FailureReason.WAY_UNKNOWN, request -> request.getKeysBuilder(0).setWays(8));
        refused.accept(
                FailureReason.WAY_UNKNOWN, request -> request.getKeysBuilder(0).setWays(0));
        for (int more : List.of(300, 800, 3000)) {
            refused.accept(
                    FailureReason.REQUEST_TOO_LARGE,
                    request -> request.addAllKeys(Collections.nCopies(more, right.getKeys(0))));
        }
    }

    @Test
    void aFullQueueIsBusyUntilAReadEnds() {
        PlainReads reads = new PlainReads(1);
        reads.run(Peer.LOCAL, 1, () -> false, () -> {
            assertThatThrownBy(() -> reads.run(Peer.LOCAL, 1, () -> false, PlainResponse::getDefaultInstance))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            e -> assertThat(e.reason()).isEqualTo(FailureReason.BUSY));
            return PlainResponse.getDefaultInstance();
        });
        reads.run(Peer.LOCAL, 1, () -> false, PlainResponse::getDefaultInstance);
        assertThat(reads.answered()).isEqualTo(2);
    }
}
