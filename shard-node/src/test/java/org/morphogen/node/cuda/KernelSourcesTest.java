package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.hash.Sha256;

/** Tests the PTX that is stored beside the kernels' sources. */
class KernelSourcesTest {
    private static final Path SOURCES = Path.of("src/main/cuda");
    private static final String COMPILER = "Cuda compilation tools, release ";
    private static final Pattern KERNEL = Pattern.compile(
            "entry function '(\\w+)'.*?(\\d+) bytes spill stores, "
                    + "(\\d+) bytes spill loads.*?Used (\\d+) registers",
            Pattern.DOTALL);
    /** Most bytes that a thread may spill. Spilled values are written and read again at least once for every tile. */
    private static final int MAX_SPILLED_BYTES = 16;

    /** For sm_80, ptxas also leaves long loops by a CALL to a local label, which is a jump. */
    private static final Pattern CALL = Pattern.compile("CALL\\S* (?!`\\(\\.L_x)");

    @TempDir
    Path folder;

    @ParameterizedTest
    @FieldSource("org.morphogen.node.cuda.CudaEngine#PTX_FILES")
    void isThatOfTheSources(String name) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String ending : new String[] {".cu", ".cuh"}) {
            try (Stream<Path> all = Files.list(SOURCES)) {
                all.filter(file -> file.toString().endsWith(ending)).sorted().forEach(files::add);
            }
        }
        StringBuilder sources = new StringBuilder();
        for (Path file : files) {
            sources.append(Files.readString(file));
        }
        assertThat(ptx(name).lines().findFirst().orElseThrow())
                .as("a kernel was changed: run shard-node/src/main/cuda/compile.sh")
                .endsWith(" "
                        + Sha256.of(sources.toString().getBytes(StandardCharsets.UTF_8))
                                .hex());
    }

    @Test
    @Tag("long")
    void isWhatTheCompilerMakesOfThem() throws Exception {
        Optional<String> version = run(List.of("nvcc", "--version"));
        assumeThat(version).as("nvcc is there").isPresent();
        assumeThat(compiler(version.orElseThrow()))
                .as("nvcc is of that release")
                .isEqualTo(compiler(ptx("kernels.ptx")));

        assertThat(run(List.of("sh", SOURCES.resolve("compile.sh").toString(), folder.toString())))
                .isPresent();
        for (String name : CudaEngine.PTX_FILES) {
            assertThat(Files.readString(folder.resolve(name))).isEqualTo(ptx(name));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "kernels.ptx, sm_80",
        "kernels.ptx, sm_90",
        "kernels-byte-mma.ptx, sm_100",
        "kernels-byte-mma.ptx, sm_120"
    })
    @Tag("long")
    void assemblesWithFewSpillsAndNoCallInTheInnerLoop(String name, String architecture) throws Exception {
        String report = assemble(name, architecture);
        List<MatchResult> kernels = KERNEL.matcher(report).results().toList();
        kernels.forEach(kernel -> System.out.printf(
                "%s %s: %s registers, %s bytes spilled, %s read back%n",
                architecture, kernel.group(1), kernel.group(4), kernel.group(2), kernel.group(3)));
        assertThat(kernels).extracting(kernel -> kernel.group(1)).hasSize(12).contains("scan_8", "scan_64", "correct");
        assertThat(kernels)
                .allSatisfy(kernel -> assertThat(Integer.parseInt(kernel.group(2)))
                        .as(kernel.group(1))
                        .isLessThanOrEqualTo(MAX_SPILLED_BYTES));
        assertThat(innerLoops())
                .hasSize(4)
                .allMatch(loop -> loop.contains("MMA") && !CALL.matcher(loop).find());
    }

    /** The product of bits on a new GPU shows that the test above would see a call. */
    @ParameterizedTest
    @CsvSource({
        "kernels.ptx, sm_100, true",
        "kernels.ptx, sm_120, true",
        "kernels-byte-mma.ptx, sm_80, false",
        "kernels-byte-mma.ptx, sm_90, false"
    })
    @Tag("long")
    void assemblesForTheOtherGpusToo(String name, String architecture, boolean calls) throws Exception {
        assemble(name, architecture);
        assertThat(innerLoops()).hasSize(4).allMatch(loop -> CALL.matcher(loop).find() == calls);
    }

    /** Returns ptxas's report. */
    private String assemble(String name, String architecture) throws Exception {
        assumeThat(run(List.of("ptxas", "--version"))).as("ptxas is there").isPresent();
        Path ptx = Files.writeString(folder.resolve(name), ptx(name));
        return run(List.of("ptxas", "-v", "-arch=" + architecture, ptx.toString(), "-o", folder + "/cubin"))
                .orElseThrow();
    }

    /** Returns each scan's SASS from its first load of rows to the shuffles that combine the counts. */
    private List<String> innerLoops() throws Exception {
        Optional<String> sass = run(List.of("nvdisasm", "-c", folder + "/cubin"));
        assumeThat(sass).as("nvdisasm is there").isPresent();
        return Pattern.compile("(?ms)^\\.text\\.scan_.*?(LDG\\.E\\.EF.*?)SHFL\\.BFLY")
                .matcher(sass.orElseThrow())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** The tests on the processor cannot check this, since they never run two threads at the same time. */
    @ParameterizedTest
    @ValueSource(strings = {"scan_8", "scan_16", "scan_32", "scan_64", "correct", "merge_rows"})
    void xorsIntoWhatOthersXorIntoAtOnce(String kernel) throws IOException {
        for (String name : CudaEngine.PTX_FILES) {
            String ptx = ptx(name);
            int from = ptx.indexOf(".entry " + kernel + "(");
            assertThat(from).isPositive();
            int next = ptx.indexOf(".entry ", from + 1);
            assertThat(ptx.substring(from, next < 0 ? ptx.length() : next))
                    .containsPattern("(atom|red)\\.global\\.xor\\.b");
        }
    }

    private static String ptx(String name) throws IOException {
        try (InputStream ptx = CudaEngine.class.getResourceAsStream(name)) {
            return new String(ptx.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String compiler(String text) {
        return text.lines()
                .filter(line -> line.contains(COMPILER))
                .map(line -> line.substring(line.indexOf(COMPILER) + COMPILER.length()))
                .findFirst()
                .orElse("");
    }

    /** Returns the program's whole output, or nothing if there is no such program. Fails if the program fails. */
    private Optional<String> run(List<String> command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "said", ".txt");
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        } catch (IOException e) {
            return Optional.empty();
        }
        assertThat(process.waitFor(120, TimeUnit.SECONDS))
                .as("%s ends", command)
                .isTrue();
        String text = Files.readString(output);
        assertThat(process.exitValue()).as(text).isZero();
        return Optional.of(text);
    }
}
