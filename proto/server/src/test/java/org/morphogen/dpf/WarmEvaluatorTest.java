package org.morphogen.dpf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a warm evaluator allocates nothing, whichever of its methods the JVM compiles without inlining: vectors
 * stay in registers. The JVM's behaviour depends on the code that ran before, so the test starts a new JVM, which waits
 * for each compilation.
 */
@Tag("slow")
class WarmEvaluatorTest {
    /** Even one vector object for each tile would take more than this. */
    private static final long MAX_BYTES = 16L * WarmEvaluatorMain.TILES;

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "wholeVectors"})
    void makesNoGarbage(String compiledByItself) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xbatch",
                        "-XX:+UseSerialGC",
                        "-XX:CompileCommand=quiet",
                        "-XX:CompileCommand=dontinline,org.morphogen.dpf.VectorExpansionSteps::" + compiledByItself,
                        "--add-modules",
                        "jdk.incubator.vector",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WarmEvaluatorMain.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(Long.parseLong(output.strip()))
                .as("bytes allocated in %d tiles", WarmEvaluatorMain.TILES)
                .isLessThan(MAX_BYTES);
    }
}
