package org.morphogen.bench.gpu;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs on the CUDA driver that shard-node builds for its tests, which only a new process can load. */
class GpuBenchTest {
    private static final Path DRIVER = Path.of("../shard-node/target/test-classes/org/morphogen/node/cuda/host")
            .toAbsolutePath();

    @TempDir
    private Path folder;

    /** This also runs the three kernels that no node does. */
    @Test
    @Tag("slow")
    void measuresRealRowsLanesAndTheHost() throws Exception {
        assertThat(run(
                        System.getProperty("java.home") + "/bin/java",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "org.morphogen.bench.launch.Main",
                        "gpu",
                        "--memory=1MiB",
                        "--row-bytes=560",
                        "--batches=2",
                        "--probe=4MiB",
                        "--iterations=1"))
                .contains("the host's processor time", "12 plain keys, 560 B rows", "AES by tables")
                .doesNotContain("NaN", "Infinity");
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void thePackedCheckPasses() throws Exception {
        String check = folder.resolve("check.sh").toString();
        run("sh", "gpu/pack.sh", check);

        assertThat(run("sh", check, "--quick"))
                .containsPattern("\\d\\d tests successful")
                .contains(" 0 tests failed", "the host's processor time", "560 B rows", "2048 B rows", "4096 B rows");
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Assumptions.assumeTrue(Files.exists(DRIVER.resolve("libcuda.so.1")), "needs a C++ compiler");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "LD_LIBRARY_PATH",
                        DRIVER.toString(),
                        "MORPHOGEN_HOST_GPU_BYTES",
                        Long.toString(4L << 30),
                        "MORPHOGEN_NO_BUILD",
                        "1",
                        "JAVA_HOME",
                        System.getProperty("java.home")));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
