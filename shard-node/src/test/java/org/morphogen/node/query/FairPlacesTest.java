package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.fixture.GatedEngine;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.snapshot.TableManifest;

/** One client fills a node whose engine is paused; queries of another client are still accepted. */
class FairPlacesTest {
    private static final int PLACES = 16;

    @TempDir
    private Path folder;

    private final GatedEngine engine = new GatedEngine();
    private SyntheticSnapshot snapshot;
    private QueryNode node;

    @BeforeEach
    void startNode() {
        snapshot = SyntheticSnapshot.make(folder.resolve("snapshot"), 1, new TableSpec("t", 32, 1, 1280, 256));
        node = new QueryNode(0, folder.resolve("node"), engine, new QueryLimits(PLACES, 4096, PLACES));
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            node.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            node.holder().awaitComplete(1);
        }
    }

    @AfterEach
    void stop() {
        engine.open();
        node.close();
    }

    @Test
    void oneConnectionLeavesHalfOfThePlaces() {
        engine.shut();
        try (QueryClient greedy = new QueryClient(node.endpoint());
                QueryClient modest = new QueryClient(node.endpoint())) {
            for (int id = 0; id < PLACES; id++) {
                greedy.send(query(id));
            }
            await().until(() -> greedy.received() == PLACES / 2);
            modest.send(query(0));
            engine.open();

            assertThat(modest.answer(0).hasRows()).isTrue();
            for (int id = 0; id < PLACES; id++) {
                if (id < PLACES / 2) {
                    assertThat(greedy.answer(id).hasRows()).as("query %d", id).isTrue();
                } else {
                    assertThat(greedy.answer(id).getFailure().getReason()).isEqualTo(FailureReason.BUSY.name());
                }
            }
        }
    }

    private QueryRequest query(long id) {
        TableManifest table = snapshot.manifest().table("t").orElseThrow();
        return new TestQuery(snapshot, table, List.of(List.of(5L))).to(0, id).build();
    }
}
