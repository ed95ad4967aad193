package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.Found;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.row.BytesN;
import org.morphogen.row.BytesValue;
import org.morphogen.settings.ByteSize;

/** Three nodes keep two replicas of a table that is too large for any one of them. */
class SharedShardsIT {
    private static final String TABLE = "blobs";
    private static final int KEYS = 600;
    private static final int ROW_BYTES = 4096;
    private static final int CHUNK_ROWS = 128;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void everyKeyIsFoundWithAllNodesAndWithoutOne() throws Exception {
        // The table has 2.7 MB. Each node has room for slightly more than two thirds of it.
        ClusterPlan plan = new ClusterPlan(TestLauncher.path(), folder, 3, 2, new ByteSize(2_200_000));
        try (RunningCluster cluster = RunningCluster.startInJvmBut(Set.of("node-0b"), plan, "", "")) {
            cluster.publish(snapshot());
            assertThat(shards(cluster))
                    .hasSize(3)
                    .allSatisfy(nodes -> assertThat(nodes).hasSize(2));

            try (MorphogenClient client = cluster.connect()) {
                assertAllFound(client);
                cluster.killNode(0, 1);
                assertAllFound(client);
            }
        }
    }

    private static List<List<String>> shards(RunningCluster cluster) {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(0))) {
            return admin.status().getView().getServing().getShardsList().stream()
                    .map(shard -> shard.getReplicasList().stream()
                            .map(Replica::getNodeId)
                            .toList())
                    .toList();
        }
    }

    private static void assertAllFound(MorphogenClient client) {
        List<BytesKey> keys =
                IntStream.range(0, KEYS).mapToObj(i -> BytesKey.of(key(i))).toList();
        assertThat(client.lookupAll(TABLE, keys))
                .extracting(lookup -> ((BytesValue) ((Found) lookup).value()).bytes())
                .containsExactly(
                        IntStream.range(0, KEYS).mapToObj(SharedShardsIT::key).toArray(byte[][]::new));
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) (number >> 8), (byte) number};
    }

    private SnapshotPlan snapshot() throws Exception {
        StringBuilder lines = new StringBuilder("key,value\n");
        for (int i = 0; i < KEYS; i++) {
            String hex = HexFormat.of().formatHex(key(i));
            lines.append(hex).append(',').append(hex).append('\n');
        }
        Path csv = Files.writeString(folder.resolve("blobs.csv"), lines, StandardCharsets.UTF_8);
        return new SnapshotPlan(
                MainnetGenesis.BLOCK,
                List.of(TablePlan.of(TABLE, new BytesN(ROW_BYTES), csv)),
                MasterSeed.of(MainnetGenesis.BLOCK),
                LoadFactor.DEFAULT,
                OptionalInt.of(CHUNK_ROWS));
    }
}
