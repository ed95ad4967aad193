package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.fixture.GatedEngine;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.snapshot.TableManifest;

/** Clients that request far more than they read: answers of 1 MiB, of which the node keeps 3 MiB. */
@Tag("slow")
class SlowReaderTest {
    private static final int QUERIES = 16;
    private static final int KEYS = 256;
    private static final long MAX_UNREAD_BYTES = 3 << 20;

    @TempDir
    private Path folder;

    private final GatedEngine engine = new GatedEngine();
    private SyntheticSnapshot snapshot;
    private TableManifest table;
    private QueryNode node;

    @BeforeEach
    void startNode() {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                1,
                new TableSpec("t", 4096, 1, 128, 128),
                new TableSpec("wide", 4096, 4, 128, 128));
        table = snapshot.manifest().table("t").orElseThrow();
        node = new QueryNode(
                0,
                folder.resolve("node"),
                engine,
                new QueryLimits(2 * QUERIES, 2 * QUERIES * KEYS, QUERIES, MAX_UNREAD_BYTES, Optional.empty()));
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
    void aStreamThatIsNotReadIsEndedBeforeItsAnswersFillTheHeap() {
        QueryRequest request = request();
        try (QueryClient slow = QueryClient.notReading(node.endpoint());
                QueryClient quick = new QueryClient(node.endpoint())) {
            for (int id = 0; id < QUERIES; id++) {
                slow.send(request.toBuilder().setQueryId(id).build());
            }
            for (int id = 0; id < QUERIES; id++) {
                assertThat(quick.ask(request.toBuilder().setQueryId(id).build()).hasRows())
                        .as("query %d of the client that reads", id)
                        .isTrue();
            }
            slow.read();

            assertThat(slow.end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(slow.received()).isLessThan(QUERIES);
        }
    }

    @Test
    void aClientThatReadsLateButAsksLittleGetsEverything() {
        QueryRequest request = request();
        try (QueryClient late = QueryClient.notReading(node.endpoint())) {
            late.send(request.toBuilder().setQueryId(1).build());
            late.send(request.toBuilder().setQueryId(2).build());
            late.halfClose();
            late.read();

            assertThat(late.end().getCode()).isEqualTo(Status.Code.OK);
            assertThat(late.received()).isEqualTo(2);
        }
    }

    /** The last answer of the finished stream waits in gRPC; the server ends the call if it is not read for long. */
    @Test
    void aFinishedStreamThatIsNotReadDelaysNoOtherClient() {
        QueryRequest request = request();
        try (QueryClient finished = QueryClient.notReading(node.endpoint());
                QueryClient slow = QueryClient.notReading(node.endpoint());
                QueryClient quick = new QueryClient(node.endpoint())) {
            finished.send(wide(100).setQueryId(1).build());
            finished.halfClose();
            await().until(() -> node.state().completed() == 1);
            engine.shut();
            for (int id = 0; id < QUERIES; id++) {
                slow.send(request.toBuilder().setQueryId(id).build());
            }
            await().until(() -> node.state().queries() == QUERIES);
            engine.open();
            await().until(() -> node.state().queries() == 0);
            assertThat(quick.ask(request).hasRows()).isTrue();
            finished.read();
            slow.read();

            assertThat(finished.end().getCode()).isEqualTo(Status.Code.OK);
            assertThat(slow.end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            await().until(() -> quick.ask(request), QueryAnswer::hasRows);
        }
    }

    private QueryRequest.Builder wide(int keysPerWay) {
        TableManifest wide = snapshot.manifest().table("wide").orElseThrow();
        return new TestQuery(snapshot, wide, Collections.nCopies(wide.ways(), Collections.nCopies(keysPerWay, 5L)))
                .to(0, 0);
    }

    private QueryRequest request() {
        return new TestQuery(snapshot, table, List.of(Collections.nCopies(KEYS, 5L)))
                .to(0, 0)
                .build();
    }
}
