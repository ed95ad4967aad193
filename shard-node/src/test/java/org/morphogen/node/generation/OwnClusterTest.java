package org.morphogen.node.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.disk.DataDirectory;
import org.morphogen.server.cluster.ClusterId;

class OwnClusterTest {
    private static final ClusterId CLUSTER = new ClusterId("ab".repeat(16));

    @TempDir
    private Path folder;

    @Test
    void outlivesDamageToEitherOfItsFilesButNotToBoth() throws IOException {
        try (DataDirectory directory = DataDirectory.open(folder)) {
            Path copy = folder.resolve("cluster.json.copy");
            TermFence term = TermFence.open(directory.termFile());
            new OwnCluster(directory, term).join(CLUSTER);
            for (Path file : List.of(directory.clusterFile(), copy, directory.clusterFile())) {
                Files.writeString(file, "{\"clusterId\":\"" + CLUSTER.hex().replaceFirst("a", "c") + "\"}");
                assertThat(new OwnCluster(directory, term).id()).contains(CLUSTER);
            }

            Files.writeString(directory.clusterFile(), "{");
            Files.delete(copy);
            assertThatThrownBy(() -> new OwnCluster(directory, term)).hasMessageContaining("cluster.json is damaged");
        }
    }
}
