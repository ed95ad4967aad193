package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that a test kills. If it reads its standard input, it also ends with this JVM, which closes the input. */
final class KillableProcess implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 180;
    private static final Path PRODUCT = Path.of("target", "morphogen");

    private final String name;
    private final Path log;
    private final Process process;

    private KillableProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /** Starts a main class of this program or its tests, and appends its output to {@code log}. */
    static KillableProcess start(String name, Path log, String mainClass, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-XX:AOTCache=" + PRODUCT.resolve("classes.aot"),
                "-cp",
                PRODUCT.resolve("lib").resolve("*") + File.pathSeparator + Path.of("target", "test-classes"),
                mainClass));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new KillableProcess(name, log, process);
    }

    /** Writes a line to the process's standard input. */
    void writeLine(String line) throws IOException {
        OutputStream to = process.getOutputStream();
        to.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        to.flush();
    }

    /** Waits until the process has halted by itself. */
    void awaitHalt(String what) throws InterruptedException, IOException {
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError(what + ": " + name + " did not halt. It says:\n" + said());
        }
        assertThat(process.exitValue())
                .as("%s: %s. It says:%n%s", what, name, said())
                .isEqualTo(HaltingCoordinator.KILLED);
    }

    /** Kills the process (SIGKILL). */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private String said() throws IOException {
        List<String> lines = Files.readAllLines(log, StandardCharsets.UTF_8);
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
