package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.addressing.FoldDecoder;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.Lanes;
import org.morphogen.epoch.Epoch;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.HostEngine;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SimulatedLeader;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/** Keys in folds fetch what plain ones do. So does a key in a lane, if the row lies in one of its stripes, and else nothing. */
class BatchCodeQueryTest {
    private static final int LANES = 3;
    private static final int KEYS_PER_LANE = 4;

    private final Random random = new Random(Seeds.seed());

    @TempDir
    private Path folder;

    static Stream<HostEngine> engines() {
        return Stream.of(EngineChoice.values())
                .filter(choice -> choice != EngineChoice.AUTO && choice != EngineChoice.CPU)
                .flatMap(choice -> choice.find(0) instanceof EngineAvailability.Available(HostEngine engine)
                        ? Stream.of(engine)
                        : Stream.of());
    }

    private QueryNode node(int party, SyntheticSnapshot snapshot, ScanEngine engine, int maxKeys) {
        QueryNode node =
                new QueryNode(party, folder.resolve("node-" + party), engine, new QueryLimits(64, maxKeys, 16));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.holder().generations().hold(1, snapshot.assignment(party, 1, server.endpoint()));
            node.holder().awaitComplete(1);
        }
        return node;
    }

    private static EpochStore store(QueryNode node) {
        return node.holder()
                .generations()
                .find(1)
                .flatMap(HeldGeneration::store)
                .orElseThrow();
    }

    /** Three stripes and a bit, in chunks of two stripes or of half a one. */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("engines")
    void atEveryEpochAndOverTwoShards(HostEngine engine) {
        SyntheticSnapshot snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                1,
                new TableSpec("wide", 4096, 1, 6400, 4096),
                new TableSpec("narrow", 560, 1, 25_600, 4096));
        SimulatedLeader leader = new SimulatedLeader(snapshot, new SplittableRandom(2));
        try (QueryNode zero = node(0, snapshot, engine, 4096);
                QueryNode one = node(1, snapshot, engine, 4096);
                QueryClient toZero = new QueryClient(zero.endpoint());
                QueryClient toOne = new QueryClient(one.endpoint())) {
            leader.blocks(3, store(zero), store(one));
            Chain chain = leader.chain();
            for (TableManifest table : snapshot.manifest().tables()) {
                List<Long> rows = changedRows(chain, table);
                Lanes lanes = table.addressing().lanes(0, LANES, KEYS_PER_LANE, table.rowBytes());
                for (Epoch epoch :
                        List.of(chain.epochs().getFirst(), chain.epochs().get(1), chain.head())) {
                    if (table.rowBytes() >= Folds.MIN_ROW_BYTES) {
                        assertFolds(snapshot, table, chain, epoch, List.of(toZero, toOne));
                    }
                    for (long row : rows) {
                        TestQuery query = new TestQuery(
                                        snapshot, table, List.of(Collections.nCopies(lanes.keys(), row)))
                                .at(epoch);
                        byte[] expected = new byte[lanes.keys() * table.rowBytes()];
                        for (int key : lanes.keysOf(row)) {
                            System.arraycopy(
                                    chain.row(epoch, table, 0, row),
                                    0,
                                    expected,
                                    key * table.rowBytes(),
                                    table.rowBytes());
                        }
                        assertThat(sum(query, table, LANES, 0, expected.length, List.of(toZero, toOne)))
                                .isEqualTo(expected);
                    }
                }
            }
        }
    }

    /** The first fold gets rows that blocks have changed, and the others random ones. The last of several is shorter. */
    private void assertFolds(
            SyntheticSnapshot snapshot, TableManifest table, Chain chain, Epoch epoch, List<QueryClient> parties) {
        List<Long> changed = new ArrayList<>(changedRows(chain, table));
        int stripe = Lanes.stripeRows(table.rowBytes());
        for (int count = 1; count <= 3; count++) {
            Collections.shuffle(changed, random);
            Folds folds = new Folds(count, count * changed.size() - count / 2, table.rowBytes());
            long[] rows = new long[folds.keys()];
            ByteBuffer expected = ByteBuffer.allocate(rows.length * table.rowBytes());
            for (int key = 0; key < rows.length; key++) {
                long row = changed.get(key / count);
                long first = row - row % stripe;
                rows[key] =
                        key % count == 0 ? row : random.nextLong(first, Math.min(first + stripe, table.rowsPerWay()));
                expected.put(chain.row(epoch, table, 0, rows[key]));
            }
            TestQuery query = new TestQuery(snapshot, table, List.of(Longs.asList(rows))).at(epoch);
            byte[] answers = sum(query, table, 0, count, rows.length * folds.answerBytes(), parties);
            byte[] found = new byte[expected.capacity()];

            assertThat(FoldDecoder.decode(folds, rows, answers, found)).isTrue();
            assertThat(found).isEqualTo(expected.array());
        }
    }

    /** Returns one row of each stripe: one that blocks have changed, if there is any. */
    private static List<Long> changedRows(Chain chain, TableManifest table) {
        int stripe = Lanes.stripeRows(table.rowBytes());
        Map<Long, Long> rows = new TreeMap<>();
        int changed = 0;
        for (int chunk = 0; chunk < table.geometry().chunksPerWay(); chunk++) {
            ChunkId id = new ChunkId(table.name(), 0, chunk);
            long first = table.geometry().firstRow(chunk);
            int at = Arrays.mismatch(chain.chunk(chain.epochs().getFirst(), id), chain.chunk(chain.head(), id));
            rows.putIfAbsent(first / stripe, first);
            if (at >= 0) {
                rows.put((first + at / table.rowBytes()) / stripe, first + at / table.rowBytes());
                changed++;
            }
        }
        assertThat(changed).isPositive();
        rows.putIfAbsent(1L, (long) stripe);
        return List.copyOf(rows.values());
    }

    private static byte[] sum(
            TestQuery query, TableManifest table, int lanes, int folds, int bytes, List<QueryClient> parties) {
        byte[] sum = new byte[bytes];
        for (int party = 0; party < 2; party++) {
            for (ChunkRange shard : List.of(
                    TestQuery.range(0, 1), TestQuery.range(1, table.geometry().chunksPerWay() - 1))) {
                QueryRequest.Builder request = query.to(party, 1, List.of(shard));
                request.getWaysBuilder(0).setLanes(lanes).setFolds(folds);
                WayRows answer =
                        parties.get(party).ask(request.build()).getRows().getWays(0);
                assertThat(answer.getLanes()).isEqualTo(lanes);
                assertThat(answer.getFolds()).isEqualTo(folds);
                assertThat(answer.getRows().size()).isEqualTo(bytes);
                byte[] rows = answer.getRows().toByteArray();
                for (int i = 0; i < sum.length; i++) {
                    sum[i] ^= rows[i];
                }
            }
        }
        return sum;
    }

    @ParameterizedTest
    @CsvSource({
        "1024, 64, 4096,",
        "300, 0, 4096, REQUEST_TOO_LARGE",
        "1025, 5, 4096, REQUEST_TOO_LARGE",
        "130, 65, 4096, REQUEST_INVALID",
        "10, 3, 4096, REQUEST_INVALID",
        "10, -1, 4096, REQUEST_INVALID",
        "256, 8, 64,",
        "256, 0, 64, REQUEST_TOO_LARGE",
        "1024, 8, 64, BUSY"
    })
    void limitsCountLanesForWorkAndKeysForMemory(int keys, int lanes, int maxKeys, String refusal) {
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("t", 32, 1, 128, 128));
        QueryRequest.Builder request = new TestQuery(
                        snapshot, snapshot.manifest().tables().getFirst(), List.of(Collections.nCopies(keys, 7L)))
                .to(0, 1);
        request.getWaysBuilder(0).setLanes(lanes);

        try (QueryNode node = node(0, snapshot, new ScalarEngine(), maxKeys);
                QueryClient client = new QueryClient(node.endpoint())) {
            for (int again = 0; again < 3; again++) {
                assertThat(client.ask(request.build()).getFailure().getReason())
                        .isEqualTo(Objects.toString(refusal, ""));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2048, 32, 1, 0,",
        "4096, 32, 1, 0, BUSY",
        "2048, 33, 1, 0, REQUEST_INVALID",
        "2048, 4, 5, 0, REQUEST_INVALID",
        "2048, 4, -1, 0, REQUEST_INVALID",
        "2048, 4, 2, 2, REQUEST_INVALID",
        "2032, 4, 2, 0, REQUEST_INVALID"
    })
    @Tag("slow")
    void foldsAreBounded(int rowBytes, int keys, int folds, int lanes, String refusal) {
        SyntheticSnapshot snapshot =
                SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("t", rowBytes, 1, 128, 128));
        QueryRequest.Builder request = new TestQuery(
                        snapshot, snapshot.manifest().tables().getFirst(), List.of(Collections.nCopies(keys, 7L)))
                .to(0, 1);
        request.getWaysBuilder(0).setFolds(folds).setLanes(lanes);
        try (QueryNode node = node(0, snapshot, new ScalarEngine(), 24);
                QueryClient client = new QueryClient(node.endpoint())) {
            assertThat(client.ask(request.build()).getFailure().getReason()).isEqualTo(Objects.toString(refusal, ""));
        }
    }
}
