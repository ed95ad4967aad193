package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.epoch.Epoch;
import org.morphogen.fixture.Seeds;
import org.morphogen.fixture.Tier;
import org.morphogen.node.engine.HostEngine;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.ShardedParty;
import org.morphogen.node.fixture.SimulatedLeader;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.row.BytesN;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.KeyInWays;
import org.morphogen.transport.TlsSettings;

/** Over seeded placements, shapes and epochs, a party answers as one node does that scans everything with the scalar engine. */
@Tag("slow")
@Tag("sized")
class PartySumTest {
    private static final int PLACEMENTS = Tier.size(2, 30);
    private static final int QUERIES = 24;
    private static final QueryLimits LIMITS = new QueryLimits(64, 4096, 16);

    @TempDir
    private Path folder;

    private final Random random = new Random(Seeds.seed());

    @Test
    void queriesAndPlainReads() {
        SyntheticSnapshot snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                1,
                PartySumTest::plant,
                new TableSpec("narrow", 560, 3, 1152, 256),
                new TableSpec("wide", 2048, 3, 640, 128));
        for (int placement = 0; placement < PLACEMENTS; placement++) {
            SimulatedLeader leader = new SimulatedLeader(snapshot, new SplittableRandom(random.nextLong()));
            try (ShardedParty party = party(snapshot, folder.resolve("party-" + placement));
                    QueryNode whole = whole(snapshot, folder.resolve("whole-" + placement));
                    QueryClient toParty = new QueryClient(party.node(0).endpoint());
                    QueryClient toWhole = new QueryClient(whole.endpoint())) {
                party.blocks(leader, 3, whole);
                List<Epoch> epochs = leader.chain().epochs();
                for (int i = 0; i < QUERIES; i++) {
                    QueryRequest query = query(snapshot, epochs.get(i % epochs.size()));
                    QueryAnswer expected = toWhole.ask(query);
                    assertThat(expected.getFailure().getMessage()).isEmpty();
                    assertThat(toParty.ask(query)).isEqualTo(expected);
                }
                for (Epoch epoch : epochs) {
                    List<List<ByteString>> expected = readPlain(whole, epoch);
                    assertThat(expected).anyMatch(items -> items.size() > 1).anyMatch(List::isEmpty);
                    assertThat(readPlain(party.node(0), epoch)).isEqualTo(expected);
                }
                assertThat(party.node(0).links().counts().sent().sum()).isPositive();
            }
        }
    }

    private ShardedParty party(SyntheticSnapshot snapshot, Path at) {
        List<HostEngine> engines = BatchCodeQueryTest.engines().toList();
        int replicas = 1 + random.nextInt(2);
        int count = replicas + 1 + random.nextInt(3);
        List<QueryNode> nodes = IntStream.range(0, count)
                .mapToObj(i -> new QueryNode(0, at.resolve("node-" + i), engines.get(i % engines.size()), LIMITS))
                .toList();
        return new ShardedParty(snapshot, nodes, chunk -> {
            int first = chunk.way() == 0 ? chunk.index() : random.nextInt(count);
            return IntStream.range(first, first + replicas)
                    .mapToObj(node -> node % count)
                    .toList();
        });
    }

    private static QueryNode whole(SyntheticSnapshot snapshot, Path at) {
        QueryNode node = new QueryNode(0, at, new ScalarEngine(), LIMITS);
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.holder().awaitComplete(1);
        }
        return node;
    }

    /** Plain keys, lanes or folds, for one to three ways; mostly whole ways, and else the ranges of an audit. */
    private QueryRequest query(SyntheticSnapshot snapshot, Epoch epoch) {
        TableManifest table = snapshot.manifest().tables().get(random.nextInt(2));
        int groups = 1 + random.nextInt(3);
        int keys = groups * (1 + random.nextInt(4));
        List<List<Long>> rows = Stream.generate(
                        () -> random.longs(keys, 0, table.rowsPerWay()).boxed().toList())
                .limit(3)
                .toList();
        List<ChunkRange> ranges = random.nextInt(4) > 0
                ? List.of(TestQuery.range(0, 5))
                : List.of(TestQuery.range(random.nextInt(2), 1), TestQuery.range(2, 1 + random.nextInt(3)));
        QueryRequest.Builder query =
                new TestQuery(snapshot, table, rows).at(epoch).to(0, 1, ranges);
        int code = random.nextInt(table.rowBytes() >= Folds.MIN_ROW_BYTES ? 3 : 2);
        query.getWaysBuilderList()
                .forEach(way -> way.setLanes(code == 1 ? groups : 0).setFolds(code == 2 ? groups : 0));
        for (int left = random.nextInt(3); left > 0; left--) {
            query.removeWays(random.nextInt(query.getWaysCount()));
        }
        return query.build();
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key " + number);
    }

    /** Puts a value for each of the first keys into all of its rows. */
    private static void plant(TableAddressing addressing, int way, long firstRow, byte[] rows) {
        for (int number = 0; number < 20 && addressing.rowsPerWay() == 640; number++) {
            byte[] key = key(number).toByteArray();
            long row = addressing.row(way, key) - firstRow;
            if (row >= 0 && row < 128) {
                new BytesN(2048)
                        .encode(addressing.tag(key), new byte[] {(byte) number, (byte) way}, rows, (int) row * 2048);
            }
        }
    }

    /** Returns each key's items, sorted, since the protocol gives them no order. */
    private static List<List<ByteString>> readPlain(QueryNode node, Epoch epoch) {
        PlainRequest request = PlainRequest.newBuilder()
                .setGeneration(1)
                .setEpoch(epoch.number())
                .setEpochMark(ByteString.copyFrom(epoch.mark()))
                .setTable("wide")
                .addAllKeys(KeyInWays.encode(IntStream.range(0, 40)
                        .mapToObj(number -> new KeyInWays(key(number), 1 + number % 7))
                        .toList()))
                .build();
        ManagedChannel channel = GrpcChannels.channel(node.endpoint(), TlsSettings.NONE, Runnable::run);
        try {
            return QueryServiceGrpc.newBlockingStub(channel).readPlain(request).getKeysList().stream()
                    .map(key -> key.getItemsList().stream()
                            .sorted(ByteString.unsignedLexicographicalComparator())
                            .toList())
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }
}
