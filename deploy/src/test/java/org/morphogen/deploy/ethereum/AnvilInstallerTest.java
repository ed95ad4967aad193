package org.morphogen.deploy.ethereum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestScript;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** An installation always ends soon and reports what went wrong, whatever npm does. */
class AnvilInstallerTest {
    private static final Duration LONG = Duration.ofSeconds(50);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void givesTheProgramThatNpmInstalled() throws IOException {
        Path npm = npm("""
                echo "$@" >arguments
                mkdir -p node_modules/@foundry-rs/anvil-some-platform/bin node_modules/@foundry-rs/anvil
                cp "$0" node_modules/@foundry-rs/anvil-some-platform/bin/anvil
                """);
        Path place = folder.resolve("place");
        assertThat(install(npm, LONG))
                .isEqualTo(place.resolve("node_modules/@foundry-rs/anvil-some-platform/bin/anvil"));
        assertThat(place.resolve("arguments"))
                .content()
                .startsWith("ci --ignore-scripts")
                .contains("--cache=" + place);
        assertThat(place.resolve("package.json")).content().contains("\"@foundry-rs/anvil\": \"1.7.1\"");
        assertThat(place.resolve("package-lock.json"))
                .content()
                .contains("sha512-")
                .doesNotContain("resolved");
    }

    @Test
    void tellsWhatNpmSays() {
        assertUnavailable(
                npm("echo; echo npm error code ENOTFOUND; echo npm error more; exit 1"), LONG, "code ENOTFOUND");
        assertUnavailable(npm("exit 1"), LONG, "no output");
        assertUnavailable(npm("exit 0"), LONG, "for this platform");
        assertUnavailable(folder.resolve("nothing"), LONG, "npm was not found");
    }

    @Test
    void aHangingNpmIsEndedWithAllThatItStarted() {
        Path npm = npm("sleep 600 & echo $! >>%s; wait".formatted(folder.resolve("pids")));
        assertUnavailable(npm, Duration.ofMillis(700), "within");
        assertSleeperIsGone();
    }

    @Test
    void closingEndsAnInstallation() {
        Path npm = npm("sleep 600 & echo $! >>%s; wait".formatted(folder.resolve("pids")));
        AnvilInstaller install = new AnvilInstaller(npm.toString());
        CompletableFuture<Path> running =
                CompletableFuture.supplyAsync(() -> install.install(folder.resolve("place"), LONG));
        await().until(() -> Files.exists(folder.resolve("pids")));
        install.close();
        assertThatThrownBy(running::join).hasCauseInstanceOf(MorphogenException.class);
        assertSleeperIsGone();
        assertThatThrownBy(() -> install.install(folder.resolve("later"), LONG)).hasMessageContaining("stopped");
    }

    private void assertSleeperIsGone() {
        // A script that was ended before it did anything has started nothing.
        await().until(() -> Files.notExists(folder.resolve("pids"))
                || Files.readAllLines(folder.resolve("pids")).stream().allMatch(AnvilInstallerTest::isGone));
    }

    /** A process that has ended, but that nobody has waited for, still has a handle, and no command. */
    private static boolean isGone(String pid) {
        return ProcessHandle.of(Long.parseLong(pid))
                .flatMap(process -> process.info().command())
                .isEmpty();
    }

    private Path npm(String lines) {
        try {
            return TestScript.write(folder.resolve("npm"), lines);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Path install(Path npm, Duration timeout) {
        try (AnvilInstaller install = new AnvilInstaller(npm.toString())) {
            return install.install(folder.resolve("place"), timeout);
        }
    }

    private void assertUnavailable(Path npm, Duration timeout, String why) {
        assertThatThrownBy(() -> {
                    try (AnvilInstaller install = new AnvilInstaller(npm.toString())) {
                        install.install(
                                Files.createTempDirectory(folder, "place").resolve("new"), timeout);
                    }
                })
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.UNAVAILABLE))
                .hasMessageContaining(why);
    }
}
