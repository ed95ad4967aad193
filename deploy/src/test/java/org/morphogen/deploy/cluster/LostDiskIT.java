package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.RecordedBlocks;
import org.morphogen.failure.MorphogenException;

/**
 * Two parties of two nodes each, with every chunk on both nodes, that have followed the chain for much longer than
 * their window.
 */
@Tag("long")
class LostDiskIT {
    @TempDir
    private Path folder;

    @Test
    void aNodeThatLostItsDiskComesBackByItselfAndAnswersAlone() throws IOException {
        Path blocks = folder.resolve("blocks.jsonl");
        RecordedBlocks.write(blocks);
        String window = "windowEpochs: 6\n";
        try (RunningCluster cluster = RunningCluster.startInJvmBut(
                Set.of("node-0a", "node-0b"), folder, 2, 2, window + "blockFile: " + blocks + "\n", window)) {
            cluster.publish(MainnetGenesis.plan(RecordedBlocks.BASE, RunningCluster.CHUNK_ROWS));
            cluster.awaitHead(0, RecordedBlocks.LAST);
            cluster.awaitHead(1, RecordedBlocks.LAST);

            cluster.killNode(0, 1);
            delete(cluster.party(0).nodeData(1));
            cluster.party(0).startNode(1);
            // The leader may need a moment to notice that the node has lost its data.
            await().untilAsserted(() -> assertThat(log(cluster.party(0), 1))
                    .contains("restarts at epoch")
                    .contains("copied from"));
            cluster.awaitAllReplicasReady(0);

            cluster.killNode(0, 0);
            try (MorphogenClient client = cluster.connect()) {
                await().ignoreExceptionsInstanceOf(MorphogenException.class)
                        .untilAsserted(() -> RecordedAccounts.requireRight(client));
            }
        }
    }

    private static void delete(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String log(LocalParty party, int node) throws IOException {
        return Files.readString(party.nodeData(node).resolveSibling("logs").resolve(party.nodeId(node) + ".log"));
    }
}
