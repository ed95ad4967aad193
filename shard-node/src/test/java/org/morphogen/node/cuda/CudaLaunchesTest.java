package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.addressing.Lanes;
import org.morphogen.epoch.Epoch;
import org.morphogen.fixture.Seeds;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.fixture.Chain;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.generation.RowsAtEpoch;
import org.morphogen.node.query.QueryLimits;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.TableManifest;

/** Counts a node's launches, at an epoch before that of its rows. */
@Tag("gpu")
@NeedsHostGpu
class CudaLaunchesTest {
    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(Seeds.seed());

    /** A stripe and a bit, of rows so narrow that several blocks of threads share a stripe. */
    @Test
    void aChunkInLanesIsOneLaunch() {
        int stripe = Lanes.stripeRows(272);
        SyntheticSnapshot snapshot = snapshot(new TableSpec("t", 272, 1, stripe + 2176, 2 * stripe));
        List<Long> rows = random.longs(24, 0, stripe).boxed().toList();
        QueryRequest.Builder query = new TestQuery(snapshot, table(snapshot), List.of(rows)).to(0, 1);
        query.getWaysBuilder(0).setLanes(3);
        try (TestGpus gpus = TestGpus.open(1);
                QueryNode node = node(snapshot, gpus.engine());
                QueryNode reference = node(snapshot, new ScalarEngine());
                QueryClient client = new QueryClient(node.endpoint());
                QueryClient toReference = new QueryClient(reference.endpoint())) {
            addBlock(node, snapshot);
            long before = gpus.host().count("launches scan_8");

            assertThat(client.ask(query.build())).isEqualTo(toReference.ask(query.build()));
            assertThat(gpus.host().count("launches scan_8")).isEqualTo(before + 1);
        }
    }

    @Test
    void rowsOfSeveralChunksAreOneLaunchAndFoldsAreNone() {
        SyntheticSnapshot snapshot = snapshot(new TableSpec("t", 2048, 1, 256, 128));
        TableManifest table = table(snapshot);
        List<RowsAtEpoch.Wanted> wanted = random.longs(100, 0, 256)
                .mapToObj(row -> new RowsAtEpoch.Wanted(0, row, RowTag.NONE))
                .toList();
        QueryRequest.Builder folded = TestQuery.oneRow(snapshot, table, 5).to(0, 1);
        folded.getWaysBuilder(0).setFolds(1);
        try (TestGpus gpus = TestGpus.open(1);
                QueryNode node = node(snapshot, gpus.engine());
                QueryClient client = new QueryClient(node.endpoint())) {
            Chain chain = addBlock(node, snapshot);
            for (Epoch epoch : chain.epochs()) {
                long before = gpus.host().count("launches gather_rows");
                try (EpochTimeline.Pin at = held(node).epochs().orElseThrow().pin(epoch.number(), epoch.mark())) {
                    assertThat(new RowsAtEpoch(held(node), table, at.epoch())
                                    .read(wanted).stream().map(Optional::orElseThrow))
                            .containsExactlyElementsOf(wanted.stream()
                                    .map(one -> chain.row(epoch, table, 0, one.number()))
                                    .toList());
                }
                assertThat(gpus.host().count("launches gather_rows")).isEqualTo(before + 1);
            }
            assertThat(client.ask(folded.build()).getFailure().getReason()).isEqualTo("UNAVAILABLE");
        }
    }

    private SyntheticSnapshot snapshot(TableSpec table) {
        return SyntheticSnapshot.make(folder.resolve("snapshot"), 1, table);
    }

    private static TableManifest table(SyntheticSnapshot snapshot) {
        return snapshot.manifest().tables().getFirst();
    }

    private QueryNode node(SyntheticSnapshot snapshot, ScanEngine engine) {
        QueryNode node = new QueryNode(0, folder.resolve(engine.name()), engine, new QueryLimits(64, 4096, 16));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.holder().awaitComplete(1);
        }
        return node;
    }

    private static HeldGeneration held(QueryNode node) {
        return node.holder().generations().find(1).orElseThrow();
    }

    private Chain addBlock(QueryNode node, SyntheticSnapshot snapshot) {
        Chain chain = new Chain(snapshot, random);
        EpochStore store = held(node).store().orElseThrow();
        store.apply(chain.next(60), new HashSet<>(snapshot.chunkIds()));
        await().until(() -> store.stats().segmentsBehind() == 0);
        return chain;
    }
}
