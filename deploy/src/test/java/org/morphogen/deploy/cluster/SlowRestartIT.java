package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.party.process.FreePorts;

/** Needs 12 GB of memory and 25 GB of disk. {@code -Dsnapshot=DIR} names a snapshot of that size, which saves building one. */
@Tag("soak")
@Tag("alone")
class SlowRestartIT {
    private static final int KEYS = 1_760_000;
    private static final long BYTES_PER_SECOND = 50_000_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theSupervisorLetsANodeLoadEightGigabytes() throws Exception {
        Path state = Files.writeString(
                folder.resolve("genesis.json"), SyntheticState.random(1, 10, 10).genesis());
        String[] options = {"--state=" + state, "--memory=16GiB"};
        try (FreePorts ports = new FreePorts();
                SlowDisk disk = SlowDisk.limit(folder, BYTES_PER_SECOND);
                PartyService party = new PartyService(folder.resolve("a"), ports)) {
            party.install(launcherWithDefaults());
            party.start(options);
            party.awaitLine("SERVING");
            String built = System.getProperty("snapshot");
            if (built == null) {
                build(party.file("snapshots/large"));
            } else {
                FileUtils.copyDirectory(
                        new File(built), party.file("snapshots/large").toFile());
            }
            Launched published =
                    party.admin("publish", "large", "--pause", "--older", "--timeout=" + TIMEOUT.toSeconds());
            assertThat(published.code()).as(published.err()).isZero();
            party.stop();
            assertThat(FileUtils.sizeOfDirectory(party.file("node").toFile())).isGreaterThan(8_000_000_000L);
            SlowDisk.uncache(party.file("node"));

            party.start(options);
            disk.add(party.handle());

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(party.output()).contains("SERVING"));
            assertThat(party.output()).doesNotContain("Restarting", "lost", "DOWN");
            System.out.println(party.output());
        }
    }

    /** Other tests turn the optimising compiler off, without which hashing would be slower than the disk. */
    private Path launcherWithDefaults() throws IOException {
        Path script = Files.writeString(
                folder.resolve("morphogen"),
                "#!/bin/sh\nunset MORPHOGEN_JAVA_OPTS\nexec '" + TestLauncher.path() + "' \"$@\"\n");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private void build(Path snapshot) throws Exception {
        Path table = Files.write(
                folder.resolve("large.csv"),
                Stream.concat(Stream.of("key,value"), IntStream.range(0, KEYS).mapToObj("0x%08x,0x01"::formatted))
                        .toList());
        String hash = "0x" + "ab".repeat(32);
        Launched built = Launched.inJvm(
                "snapshot",
                "build",
                "--out=" + snapshot,
                "--block-number=1",
                "--block-hash=" + hash,
                "--state-root=" + hash,
                "--table=large",
                "--schema=bytes-4096",
                "--input=" + table);
        assertThat(built.code()).as(built.err()).isZero();
    }
}
