package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryUntilElapsed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;

/** ZooKeeper reads its limits once for each JVM, so these servers are processes. */
@Tag("slow")
class ZooKeeperPurgeIT {
    private static final int RECORD_BYTES = 500_000;

    /** More than five logs of 32 MiB. */
    private static final int WRITES = 400;

    @TempDir
    private Path folder;

    private final FreePorts ports = new FreePorts();
    private final Endpoint address = ports.next();
    private int version;

    @AfterEach
    void freePorts() {
        ports.close();
    }

    @Test
    void theBuiltInServerShrinksAFolderThatHasGrown() throws Exception {
        // Release 0.5.0 ran ZooKeeper with its defaults.
        write(plainServer(List.of()), WRITES / 2);
        assertThat(Files.size(firstLog())).isGreaterThan(WRITES / 2L * RECORD_BYTES);

        write(builtInServer(), WRITES);

        assertThat(firstLog()).doesNotExist();
        assertShortLogs();
        write(builtInServer(), 1);
    }

    @Test
    @Tag("long")
    void theSettingsOfTheManualKeepLogsFewAndShort() throws Exception {
        List<String> settings = Files.readAllLines(Path.of("../docs/operating/own-cluster.md")).stream()
                .map(String::strip)
                .filter(line -> line.matches("(autopurge|snapSize|preAlloc)\\S+"))
                .toList();
        write(plainServer(settings), WRITES);
        assertShortLogs();

        // The hourly purge first runs at the start.
        Process restarted = plainServer(settings);
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(firstLog()));
        } finally {
            write(restarted, 1);
        }
    }

    /** A log that is allocated beyond its limit at once would end with its first write. */
    private void assertShortLogs() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("version-2"))) {
            assertThat(files.map(Path::toFile).map(File::length)).isNotEmpty().allMatch(bytes -> bytes < 40 << 20);
        }
    }

    private Path firstLog() {
        return folder.resolve("version-2/log.1");
    }

    /** Each write names the record's version, so it fails if an earlier one was lost. Then kills the server. */
    private void write(Process server, int count) throws Exception {
        try (CuratorFramework client =
                CuratorFrameworkFactory.newClient(address.toString(), new RetryUntilElapsed(60_000, 100))) {
            client.start();
            if (version == 0) {
                client.create().forPath("/record");
            }
            for (int i = 0; i < count; i++) {
                client.setData().withVersion(version++).forPath("/record", new byte[RECORD_BYTES]);
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private Process builtInServer() throws IOException {
        return java("org.morphogen.deploy.launch.Main", "zookeeper", "--data=" + folder, "--listen=" + address);
    }

    private Process plainServer(List<String> settings) throws IOException {
        List<String> lines = new ArrayList<>(settings);
        lines.addAll(List.of(
                "dataDir=" + folder,
                "clientPortAddress=127.0.0.1",
                "clientPort=" + address.port(),
                "admin.enableServer=false"));
        return java(
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                Files.write(folder.resolve("zoo.cfg"), lines).toString());
    }

    private Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
    }
}
