package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.node.engine.EngineAvailability;

/** Runs both PTX files as on an H200 and a B200, and shows that the interpreter finds what is broken in them. */
@NeedsHostGpu
class ShippedPtxTest {
    private static final String BARRIER = "bar\\.sync\\s+0;";

    /** The self-test runs every kernel of a node, with lanes and the tables' rows. */
    @ParameterizedTest
    @CsvSource({"8, m16n8k256", "9, m16n8k256", "10, m16n8k32", "12, m16n8k32"})
    void eachGpuGetsItsProductAndPassesTheSelfTest(int capability, String shape) {
        try (HostGpu host = HostGpu.with(1, 1L << 30)) {
            host.setComputeCapability(0, capability, 0);
            host.setMultiprocessors(0, 132);
            GpuProperties gpu =
                    ((GpuAvailability.Available) CudaDriver.find()).gpus().getFirst();
            assertThat(new String(CudaEngine.kernels(gpu), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> line.contains("mma.")))
                    .isNotEmpty()
                    .allMatch(line -> line.contains(shape));
            assertThat(host.journal()).isEmpty();

            assertThat(CudaEngine.find(0))
                    .isInstanceOfSatisfying(
                            EngineAvailability.Available.class,
                            found -> found.engine().close());

            assertThat(host.journal())
                    .as("two stripes of four blocks each")
                    .anyMatch(line -> line.startsWith("scan_16 8x"));
            host.assertNothingIsLeft();
        }
    }

    /** The rows fill the loop that loads ahead, and leave some for the one after it. */
    @ParameterizedTest
    @CsvSource({
        "9, 4096, 1",
        "9, 2048, 16",
        "9, 560, 32",
        "9, 560, 64",
        "10, 4096, 1",
        "10, 2048, 16",
        "10, 560, 32",
        "10, 560, 64"
    })
    void eachScanGivesTheScalarEnginesSums(int capability, int rowBytes, int keys) {
        try (TestGpus gpus = TestGpus.emulated(capability, 132, UnaryOperator.identity())) {
            new ComparedScans(rowBytes, 1024 + 128).plain(keys).assertEqualOn(gpus);
        }
    }

    /** Number 1 follows the roots. The first tile's are read by the threads that wrote them, so nothing races without it. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    void aMissingBarrierIsARace(int number) {
        assertThat(faultAfter(BARRIER, number, "")).contains("scan_8: line ", "a race in shared memory");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "(ld.global.cs.*)]  | $1+4]          | a misaligned address",
                "(ld.global.cs.*)]  | $1+-512]       | outside all allocations",
                "(atom.shared.*)]   | $1+400000]     | outside shared memory",
                "mma.sync           | @%tid.x mma.sync | a divergent warp",
                "ret;               | trap;          | the interpreter lacks trap"
            })
    void otherMistakesAreNamed(String pattern, String replacement, String fault) {
        assertThat(faultAfter(pattern, 0, replacement)).contains(fault);
    }

    /** Edits one match in scan_8, and returns what the driver then complains of. */
    private static String faultAfter(String pattern, int number, String replacement) {
        UnaryOperator<String> edit = ptx -> {
            MatchResult found = Pattern.compile(pattern)
                    .matcher(ptx)
                    .region(ptx.indexOf(".entry scan_8("), ptx.indexOf(".entry scan_16("))
                    .results()
                    .toList()
                    .get(number);
            return ptx.substring(0, found.start())
                    + found.group().replaceFirst(pattern, replacement)
                    + ptx.substring(found.end());
        };
        try (TestGpus gpus = TestGpus.emulated(9, 4, edit)) {
            assertThatThrownBy(() -> new ComparedScans(64, 4096).plain(3).assertEqualOn(gpus))
                    .hasRootCauseMessage("DEFECT");
            return gpus.host().problem();
        }
    }
}
