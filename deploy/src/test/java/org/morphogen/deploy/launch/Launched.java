package org.morphogen.deploy.launch;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.morphogen.deploy.TestLauncher;

/**
 * The result of running the launcher from a shell.
 *
 * @param code exit code
 * @param out standard output
 * @param err standard error
 */
public record Launched(int code, String out, String err) {
    private static final int TIMEOUT_SECONDS = 150;

    /** Runs {@code morphogen ARGUMENTS} and waits until it ends. */
    public static Launched run(Path folder, Map<String, String> environment, String... arguments) throws Exception {
        Path out = Files.createTempFile(folder, "out", ".txt");
        Path err = Files.createTempFile(folder, "err", ".txt");
        Process process = start(environment, out, err, arguments);
        if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("morphogen " + String.join(" ", arguments) + " did not end");
        }
        return new Launched(process.exitValue(), read(out), read(err));
    }

    /** Runs a command that starts no server inside this JVM, which saves the seconds that another one needs to start. */
    public static Launched inJvm(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.commandLineFor(arguments)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
        return new Launched(code, out.toString(), err.toString());
    }

    /** Starts {@code morphogen ARGUMENTS}. */
    static Process start(Map<String, String> environment, Path out, Path err, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(TestLauncher.path().toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().put("MORPHOGEN_NO_BUILD", "1");
        builder.environment().put("MORPHOGEN_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return builder.start();
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }
}
