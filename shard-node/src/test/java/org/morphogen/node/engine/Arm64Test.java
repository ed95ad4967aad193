package org.morphogen.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the C code for ARM64 under qemu, against this machine's. The long tier also runs the engines' tests in a JVM there. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class Arm64Test {
    private static final int SECRET_BYTES = 32_768;
    private static final int SECRETS = 3;

    @TempDir
    private static Path folder;

    @BeforeAll
    static void compile() throws Exception {
        assumeTrue(
                run("command -v aarch64-linux-gnu-gcc && command -v qemu-aarch64") == 0,
                "needs the packages gcc-aarch64-linux-gnu, libc6-dev-arm64-cross and qemu-user");
        String sources = " -std=gnu2x -O3 -fPIC -static \"$SOURCES\"/main/c/*.c \"$SOURCES/test/c/kernels.c\"";
        assertThat(run("aarch64-linux-gnu-gcc -o arm64" + sources + " && cc -o host" + sources))
                .as(Files.readString(folder.resolve("err")))
                .isZero();
        byte[] secrets = new byte[SECRETS * SECRET_BYTES];
        new Random(91).nextBytes(secrets);
        // A subtree key's second block is its control bit.
        for (int block = 0; block < secrets.length; block += 16) {
            if (block % SECRET_BYTES / 16 % 11 == 1) {
                Arrays.fill(secrets, block, block + 16, (byte) 0);
                secrets[block] = (byte) (block / SECRET_BYTES % 2);
            }
        }
        Files.write(folder.resolve("secrets"), secrets);
    }

    @ParameterizedTest
    @CsvSource({"max, NEON_EOR3 NEON", "cortex-a72, NEON"})
    void choosesByTheProcessorsFeaturesAndComputesTheSame(String processor, String plans) throws Exception {
        for (String sizes : List.of("16 128 1", "48 1408 7", "256 1024 17", "272 384 64", "4096 128 9")) {
            byte[] expected = output("./host -1 " + sizes + " 4");
            assertThat(output("qemu-aarch64 -cpu " + processor + " arm64 -1 " + sizes + " 4"))
                    .as(sizes)
                    .isEqualTo(expected);
        }
        assertThat(ScanPlan.in(Integer.parseInt(report()[0])))
                .map(ScanPlan::name)
                .containsExactly(plans.split(" "));
    }

    /** Branches and addresses follow from the general registers and the flags, so no secret may reach those. */
    @ParameterizedTest
    @EnumSource(names = {"NEON_EOR3", "NEON"})
    void theGeneralRegistersAreTheSameForAnySecret(ScanPlan plan) throws Exception {
        var _ = output("QEMU_SINGLESTEP=1 QEMU_ONE_INSN_PER_TB=1 qemu-aarch64 -cpu max -d cpu,nochain -D trace arm64 "
                + plan.index() + " 48 128 17 4");

        List<String> rounds = Splitter.on("PC=" + report()[1]).splitToList(Files.readString(folder.resolve("trace")));
        assertThat(rounds).hasSize(SECRETS + 2);
        assertThat(rounds.get(2).length()).isGreaterThan(1 << 20);
        assertThat(rounds.get(2).equals(rounds.get(3))).isTrue();
    }

    private static String[] report() throws IOException {
        return Files.readString(folder.resolve("err")).strip().split(" ", -1);
    }

    private static byte[] output(String command) throws Exception {
        assertThat(run(command + " <secrets")).as(command).isZero();
        return Files.readAllBytes(folder.resolve("out"));
    }

    private static int run(String command) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command)
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile());
        shell.environment().put("SOURCES", Path.of("src").toAbsolutePath().toString());
        return shell.start().waitFor();
    }
}
