package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.fixture.GatedEngine;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.settings.ByteSize;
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
        node = start("node", new QueryLimits(PLACES, 4096, PLACES));
    }

    private QueryNode start(String name, QueryLimits limits) {
        QueryNode started = new QueryNode(0, folder.resolve(name), engine, limits);
        try (SnapshotServer server = new SnapshotServer(snapshot.folder())) {
            started.holder().generations().hold(1, snapshot.assignment(0, 1, server.endpoint()));
            started.holder().awaitComplete(1);
        }
        return started;
    }

    @AfterEach
    void stop() {
        engine.open();
        node.close();
    }

    @Test
    void aLoneCallerGetsAllPlacesAndLosesItsNewestToANewcomer() {
        engine.shut();
        try (QueryClient greedy = new QueryClient(node.endpoint());
                QueryClient modest = new QueryClient(node.endpoint())) {
            // The scanning threads wait in the first query's segments, so that none is in the newest's.
            greedy.send(query(0));
            await().until(() -> engine.waiting() == 3);
            for (int id = 1; id <= PLACES; id++) {
                greedy.send(query(id));
            }
            assertBusy(greedy.answer(PLACES));
            await().until(() -> node.state().queries() == PLACES);
            long refused = RefusalCounters.total(Refusal.QUERY);
            modest.send(query(0));
            assertBusy(greedy.answer(PLACES - 1));
            assertThat(node.state().queries()).isEqualTo(PLACES);
            engine.open();

            assertThat(modest.answer(0).hasRows()).isTrue();
            for (int id = 0; id < PLACES - 1; id++) {
                assertThat(greedy.answer(id).hasRows()).as("query %d", id).isTrue();
            }
            assertThat(RefusalCounters.total(Refusal.QUERY)).isEqualTo(refused + 1);
        }
    }

    /** One key over 40,960 bytes takes 11 hours at a byte a second. */
    @Test
    void aCallerAboveTheCeilingIsToldWhenItIsBelowAgain() {
        node.close();
        node = start("limited", new QueryLimits(PLACES, 4096, PLACES, Optional.of(new ByteSize(1))));
        try (QueryClient client = new QueryClient(node.endpoint())) {
            client.send(query(0));
            assertThat(client.answer(0).hasRows()).isTrue();

            client.send(query(1));
            QueryAnswer refused = client.answer(1);
            assertBusy(refused);
            assertThat(refused.getFailure().getMessage()).contains("limit set by the party's operator");
        }
    }

    private static void assertBusy(QueryAnswer answer) {
        MorphogenException failure = FailureCodec.fromMessage("node", answer.getFailure());
        assertThat(failure.reason()).isEqualTo(FailureReason.BUSY);
        assertThat(failure.retryAfter()).isPresent();
    }

    private QueryRequest query(long id) {
        TableManifest table = snapshot.manifest().table("t").orElseThrow();
        return new TestQuery(snapshot, table, List.of(List.of(5L))).to(0, id).build();
    }
}
