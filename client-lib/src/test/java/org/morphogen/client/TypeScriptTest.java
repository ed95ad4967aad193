package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of the client for web pages, which has the same test vectors as this one. */
class TypeScriptTest {
    private static final Path FOLDER = Path.of("typescript");

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void theClientForWebPagesPassesItsTests() throws IOException, InterruptedException {
        assumeTrue(
                Files.isDirectory(FOLDER.resolve("node_modules")) || "true".equals(System.getenv("CI")),
                "not installed: npm ci --ignore-scripts --prefix client-lib/typescript");
        Path out = folder.resolve("out");
        int exit = new ProcessBuilder("npm", "test", "--silent")
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start()
                .waitFor();
        assertThat(exit).as(Files.readString(out)).isZero();
    }
}
