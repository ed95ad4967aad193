package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.ChildJvm;

/** An operator interrupts the build of a snapshot. */
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("slow")
class InterruptedBuildTest {
    @TempDir
    Path folder;

    @Test
    void leavesNothingBehind() throws Exception {
        // Nothing writes into the pipe, so the build waits for its input.
        Path input = folder.resolve("a.csv");
        assertThat(new ProcessBuilder("mkfifo", input.toString()).start().waitFor())
                .isZero();
        Path place = Files.createDirectory(folder.resolve("place"));
        String hash = "0x" + "ab".repeat(32);
        Process build = ChildJvm.start(
                SnapshotMain.class,
                "build",
                "--out=" + place.resolve("snapshot"),
                "--block-number=1",
                "--block-hash=" + hash,
                "--state-root=" + hash,
                "--table=t",
                "--schema=account-32",
                "--input=" + input);
        try {
            Path working = place.resolve("snapshot.unfinished");
            await().until(() -> Files.exists(working));

            build.destroy();

            build.waitFor();
            assertThat(place).isEmptyDirectory();
        } finally {
            build.destroyForcibly();
        }
    }
}
