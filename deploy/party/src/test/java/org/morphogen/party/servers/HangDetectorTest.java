package org.morphogen.party.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HangDetectorTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "stopped, false, 0, 0, 8",
        "deadlocked with heartbeats, false, 20, 3000, 8",
        "in an endless loop, false, 5000, 0, 360",
        "idle, true, 0, 0, 0",
        "loading at 50 kB a second, false, 5, 250000, 0"
    })
    void onlyAServerThatNeitherAnswersNorProgressesHangs(
            String server, boolean answers, long millis, long bytes, int hangsAt) {
        HangDetector detector = new HangDetector();
        int found = 0;
        for (int probe = 1; probe <= 10_000 && found == 0; probe++) {
            detector.observe(answers, new HangDetector.Work(Duration.ofMillis(probe * millis), probe * bytes));
            found = detector.hangs() ? probe : 0;
        }
        assertThat(found).as(server).isEqualTo(hangsAt);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readingAFileCountsAsWork(@TempDir Path folder) throws IOException {
        Path file = Files.write(folder.resolve("rows"), new byte[2 << 20]);
        long before = HangDetector.Work.of(ProcessHandle.current()).ioBytes();
        int bytes = Files.readAllBytes(file).length;
        assertThat(HangDetector.Work.of(ProcessHandle.current()).ioBytes()).isGreaterThanOrEqualTo(before + bytes);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void soDoesWhatAChildOfTheLauncherReads() throws IOException {
        Process launcher = new ProcessBuilder("sh", "-c", "cat >/dev/null; true").start();
        try (OutputStream input = launcher.getOutputStream()) {
            input.write(new byte[4 << 20]);

            assertThat(HangDetector.Work.of(launcher.toHandle()).ioBytes()).isGreaterThan(2 << 20);
        }
    }
}
