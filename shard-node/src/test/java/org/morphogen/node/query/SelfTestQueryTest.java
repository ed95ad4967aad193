package org.morphogen.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.fixture.QueryClient;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.ShardedParty;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.fixture.TestQuery;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.protocol.v1.QueryRequest;

/** The first of two chunks has two segments, and lies on another node than the second. */
@Tag("slow")
class SelfTestQueryTest {
    private static final int ROW_BYTES = 4096;
    private static final int CHUNK_ROWS = (int) (2 * HostMemory.SEGMENT_BYTES / ROW_BYTES);

    @TempDir
    private Path folder;

    private SyntheticSnapshot snapshot;
    private ShardedParty party;
    private QueryClient client;

    @BeforeEach
    void start() {
        snapshot = SyntheticSnapshot.make(
                folder.resolve("snapshot"), 1, new TableSpec("t", ROW_BYTES, 1, CHUNK_ROWS + 128, CHUNK_ROWS));
        party = new ShardedParty(
                snapshot,
                IntStream.range(0, 2)
                        .mapToObj(index -> new QueryNode(
                                0, folder.resolve("node-" + index), new ScalarEngine(), new QueryLimits(8, 4096, 64)))
                        .toList(),
                chunk -> List.of(chunk.index()));
        client = new QueryClient(party.node(0).endpoint());
    }

    @AfterEach
    void stop() {
        client.close();
        party.close();
    }

    private TestQuery keys(long row) {
        return TestQuery.oneRow(snapshot, snapshot.manifest().tables().getFirst(), row);
    }

    private QueryRequest.Builder selfTest(TestQuery keys, long row) {
        QueryRequest.Builder request = keys.to(0, 1, List.of(TestQuery.range((int) (row / CHUNK_ROWS), 1)));
        ByteString other = keys.to(1, 1).getWays(0).getKeys(0);
        request.getWaysBuilder(0).addKeys(other).addKeys(other);
        return request.setSelfTestRow(row);
    }

    private byte[] sum(QueryRequest.Builder request) {
        byte[] rows = client.ask(request.build()).getRows().getWays(0).getRows().toByteArray();
        assertThat(Arrays.copyOfRange(rows, 2 * ROW_BYTES, rows.length))
                .hasSize(ROW_BYTES)
                .containsOnly(0);
        for (int i = 0; i < ROW_BYTES; i++) {
            rows[i] ^= rows[ROW_BYTES + i];
        }
        return Arrays.copyOf(rows, ROW_BYTES);
    }

    @Test
    void oneSegmentIsScannedWithBothKeysAndNothingIsForwarded() {
        for (long row : List.of(0L, CHUNK_ROWS - 1L)) {
            assertThat(sum(selfTest(keys(row), row))).isEqualTo(snapshot.row("t", 0, row));
            assertThat(sum(selfTest(keys(row), CHUNK_ROWS - 1 - row)))
                    .as("the other segment")
                    .containsOnly(0);
        }
        assertThat(party.node(0).state().completed()).as("the clients' queries").isZero();

        assertThat(client.ask(selfTest(keys(CHUNK_ROWS), CHUNK_ROWS).build())
                        .getFailure()
                        .getReason())
                .isEqualTo("CHUNK_NOT_HELD");
        for (long row : List.of(-1L, (long) CHUNK_ROWS, 1L << 44)) {
            assertThat(client.ask(selfTest(keys(0), 0).setSelfTestRow(row).build())
                            .getFailure()
                            .getReason())
                    .isEqualTo("REQUEST_INVALID");
        }
        assertThat(client.ask(selfTest(keys(0), 0).clearSelfTestRow().build())
                        .getFailure()
                        .getReason())
                .isEqualTo("KEY_OF_OTHER_PARTY");
    }
}
