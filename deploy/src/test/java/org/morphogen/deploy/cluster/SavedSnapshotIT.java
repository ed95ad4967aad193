package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;

/** What parties serve is saved and backed up, and one party alone goes on from a backup after it has lost everything. */
@Tag("long")
class SavedSnapshotIT {
    /** Number of blocks before the loss; the others come while the party is away. */
    private static final int BEFORE = 12;

    @TempDir
    private Path folder;

    @Test
    void aPartyThatLostNodesAndRecordsGoesOnFromItsBackup() throws IOException {
        Path recorded = folder.resolve("recorded.jsonl");
        RecordedBlocks.write(recorded);
        List<String> lines = Files.readAllLines(recorded);
        Path blocks = Files.write(folder.resolve("blocks.jsonl"), lines.subList(0, BEFORE));
        long last = RecordedBlocks.BASE.number() + BEFORE;
        Path backups = Files.createDirectory(folder.resolve("backups"));
        String settings = "blockFile: %s\nbackups:\n  to: %s\n  every: 1s\n  keep: 1\n".formatted(blocks, backups);
        try (RunningCluster cluster = RunningCluster.startInJvmBut(
                Set.of("coordinator-0", "zookeeper-1", "coordinator-1", "node-1a", "node-1b"),
                folder,
                2,
                1,
                settings,
                "")) {
            cluster.publish(MainnetGenesis.plan(RecordedBlocks.BASE, RunningCluster.CHUNK_ROWS));
            cluster.awaitHead(0, last);
            cluster.awaitHead(1, last);
            assertThat(cluster.admin(0, "save", "saved")).isEqualTo(cluster.admin(1, "save", "saved"));
            Path backup = backups.resolve("party-1-block-" + last);
            await("a backup").until(() -> Files.exists(backup.resolve(Manifest.FILE)));

            stopAndLoseAll(cluster.party(1));
            Files.write(blocks, lines.subList(BEFORE, lines.size()), StandardOpenOption.APPEND);
            // A coordinator reads the file of recorded blocks once.
            Kill.coordinator(cluster.party(0));
            cluster.party(0).startCoordinator();
            cluster.awaitHead(0, RecordedBlocks.LAST);
            start(cluster.party(1));
            JsonNode restored = restore(cluster);

            assertThat(restored.get("snapshot").asText()).isEqualTo(String.valueOf(backup.getFileName()));
            cluster.awaitHead(1, RecordedBlocks.LAST);
            try (MorphogenClient client = cluster.connect()) {
                RecordedAccounts.requireRight(client);
            }
            assertThat(cluster.admin(0, "save", "later")).isEqualTo(cluster.admin(1, "save", "later"));
        }
    }

    /** Stops all of a party, and deletes what its nodes, ZooKeeper and coordinator have but the settings. */
    private static void stopAndLoseAll(LocalParty party) throws IOException {
        Kill.coordinator(party);
        Kill.node(party, 0);
        Kill.node(party, 1);
        Kill.zooKeeper(party);
        for (Path data : List.of(party.nodeData(0), party.nodeData(1), party.zooKeeperData(), party.snapshots())) {
            WorkFolder.remove(data);
            Files.createDirectories(data);
        }
    }

    private static void start(LocalParty party) {
        party.startZooKeeper();
        party.startNode(0);
        party.startNode(1);
        party.startCoordinator();
    }

    private static JsonNode restore(RunningCluster cluster) throws IOException {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(1))) {
            admin.awaitNodes(2, Duration.ofMinutes(1));
        }
        return cluster.admin(1, "restore");
    }
}
