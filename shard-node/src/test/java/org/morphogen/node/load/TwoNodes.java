package org.morphogen.node.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.query.QueryLimits;
import org.morphogen.snapshot.TableManifest;

/** A node of each party, on real sockets, with the same three tables. */
final class TwoNodes implements AutoCloseable {
    /** Whoever reads late holds less than a client's share of the last of these, so that nobody is ended for it. */
    static final QueryLimits LIMITS = new QueryLimits(40, 1024, 8, 8 << 20, Optional.empty());

    private static final long GENERATION = 1;
    private static final long OTHER_GENERATION = 2;

    private final SyntheticSnapshot snapshot;
    private final SnapshotServer server;
    private final List<QueryNode> nodes = new ArrayList<>();

    TwoNodes(Path folder, long seed, ScanEngine engine) {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"),
                seed,
                new TableSpec("accounts", 256, 3, 20_096, 4096),
                new TableSpec("storage", 32, 3, 150_016, 32_768),
                new TableSpec("wide", 4096, 1, 1152, 512));
        server = new SnapshotServer(snapshot.folder());
        for (int party = 0; party < 2; party++) {
            nodes.add(new QueryNode(party, folder.resolve("node-" + party), engine, LIMITS));
            hold(party, GENERATION);
        }
    }

    List<QueryNode> nodes() {
        return nodes;
    }

    /** Returns the snapshot that both nodes hold. */
    SyntheticSnapshot snapshot() {
        return snapshot;
    }

    List<TableManifest> tables() {
        return snapshot.manifest().tables();
    }

    byte[] row(String table, int way, long row) {
        return snapshot.row(table, way, row);
    }

    /** Loads a second generation beside the one that is being queried, and drops it again. */
    void loadAndDrop(Outcomes outcomes) {
        for (int party = 0; party < 2; party++) {
            hold(party, OTHER_GENERATION);
            nodes.get(party).holder().generations().drop(1, party, OTHER_GENERATION);
            outcomes.count("generations loaded");
        }
    }

    /** Drops the generation that was queried. Chunks must not take any memory afterwards. */
    void assertAllIsReleased() {
        for (int party = 0; party < 2; party++) {
            QueryNode node = nodes.get(party);
            assertThat(node.openStreams()).as("open streams").isZero();
            assertThat(node.state().queries()).as("queries aboard").isZero();
            assertThat(node.state().failed()).as("queries that a defect ended").isZero();
            node.holder().generations().drop(1, party, GENERATION);
            // A worker may still be in the last segment of a cancelled query.
            await().untilAsserted(() -> assertThat(node.holder().budget().usedBytes())
                    .as("bytes of chunks")
                    .isZero());
        }
    }

    private void hold(int party, long generation) {
        QueryNode node = nodes.get(party);
        node.holder().generations().hold(1, snapshot.assignment(party, generation, server.endpoint()));
        node.holder().awaitComplete(generation);
    }

    @Override
    public void close() {
        nodes.forEach(QueryNode::close);
        server.close();
    }
}
