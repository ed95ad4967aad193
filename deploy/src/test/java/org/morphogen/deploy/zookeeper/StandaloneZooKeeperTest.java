package org.morphogen.deploy.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.apache.commons.io.FileUtils;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Damage;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;

class StandaloneZooKeeperTest {
    private static final int RECORDS_PER_RUN = 10;

    @TempDir
    private Path folder;

    /** A server that counts its transactions from 0 again overwrites its first log. */
    @Test
    void keepsAllRecordsThroughSeveralRestarts() throws Exception {
        try (FreePorts ports = new FreePorts()) {
            long last = 0;
            for (int run = 0; run < 3; run++) {
                Endpoint listen = ports.next();
                try (var _ = StandaloneZooKeeper.start(folder, listen, 2000);
                        CuratorFramework client =
                                CuratorFrameworkFactory.newClient(listen.toString(), new RetryOneTime(1))) {
                    client.start();
                    Stat made = new Stat();
                    client.create()
                            .storingStatIn(made)
                            .creatingParentsIfNeeded()
                            .forPath("/runs/" + run);

                    assertThat(made.getCzxid()).isGreaterThan(last);
                    assertThat(client.getChildren().forPath("/runs")).hasSize(run + 1);
                    last = made.getCzxid();
                }
            }
        }
    }

    /** The party heals from both outcomes. Records with a gap would go unnoticed. */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void damagedFilesAreReportedOrGiveAnEarlierState(Damage damage) throws Exception {
        Path sound = folder.resolve("sound");
        extend(sound);
        extend(sound);
        for (String file :
                Objects.requireNonNull(sound.resolve("version-2").toFile().list())) {
            Path data = folder.resolve(file);
            FileUtils.copyDirectory(sound.toFile(), data.toFile());
            damage.to(withoutPadding(data.resolve("version-2").resolve(file)));

            int records;
            try {
                records = extend(data);
            } catch (MorphogenException e) {
                assertThat(e.reason()).as("%s: %s", file, e).isEqualTo(FailureReason.RECORDS_LOST);
                continue;
            }
            assertThat(extend(data)).as(file).isEqualTo(records + RECORDS_PER_RUN);
        }
    }

    /** Runs a server, requires numbered records without a gap, adds some, and returns how many it found. */
    private static int extend(Path data) throws Exception {
        try (FreePorts ports = new FreePorts()) {
            Endpoint listen = ports.next();
            try (var _ = StandaloneZooKeeper.start(data, listen, 2000);
                    CuratorFramework client =
                            CuratorFrameworkFactory.newClient(listen.toString(), new RetryOneTime(1))) {
                client.start();
                // One child is ZooKeeper's own.
                int found = client.getChildren().forPath("/").size() - 1;
                for (int record = 0; record < found + RECORDS_PER_RUN; record++) {
                    byte[] value = (record + "x".repeat(200)).getBytes(StandardCharsets.US_ASCII);
                    if (record >= found) {
                        client.create().forPath("/" + record, value);
                    }
                    assertThat(client.getData().forPath("/" + record)).isEqualTo(value);
                }
                return found;
            }
        }
    }

    /** Damage to the zeros at a log's end would show nothing. */
    private static Path withoutPadding(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return Files.write(file, Arrays.copyOf(bytes, end));
    }
}
