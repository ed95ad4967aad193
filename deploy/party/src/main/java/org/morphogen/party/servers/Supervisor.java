package org.morphogen.party.servers;

import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** Runs {@code morphogen} commands as child processes, and stops them all. Thread-safe. */
public final class Supervisor implements AutoCloseable {

    /** A node lets its scans end for up to 40 s. */
    private static final Duration GRACE = Duration.ofSeconds(45);

    /** In /proc/PID/stat, counted from the command's name. */
    private static final int START_TIME_FIELD = 20;

    private static final int STATE_FIELD = 1;
    private static final int THREADS_FIELD = 18;

    private static final String ERROR = "error: ";

    private final Path launcher;
    private final PartyFolder folder;
    private final Consumer<String> out;
    private final SequencedMap<String, Process> children = new LinkedHashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** How a command has ended; {@code error} is its own message, or else names the code. */
    public record Exit(int code, String error) {
        private static Exit silent(int code) {
            return new Exit(code, "The process exited with code " + code + ".");
        }

        /** Whether the command has found its files wrong. A JVM that runs out of heap ends with the same code, but silently. */
        public boolean reportsDamage() {
            return code == ExitCode.DEGRADED && !equals(silent(code));
        }
    }

    public Supervisor(Path launcher, PartyFolder folder, Consumer<String> out) {
        this.launcher = launcher;
        this.folder = folder;
        this.out = out;
    }

    /** Ends the children of a supervisor that was killed. The caller holds the folder's lock. */
    public void endOrphans() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder.run(), "*.pid")) {
            for (Path file : files) {
                String recorded = Files.readString(file, StandardCharsets.ISO_8859_1);
                Optional.ofNullable(Longs.tryParse(recorded.replaceFirst("(?s) .*", "")))
                        .flatMap(ProcessHandle::of)
                        .filter(process -> identity(process).equals(recorded))
                        .ifPresent(Supervisor::end);
                Files.delete(file);
            }
        }
    }

    /** The start time tells a process from a later one with the same id. */
    private static String identity(ProcessHandle process) {
        return process.pid() + " " + startTime(process);
    }

    /** Prefers Linux's ticks since boot, because Java's start time moves whenever the clock is set. */
    private static String startTime(ProcessHandle process) {
        try {
            return stat(process)[START_TIME_FIELD] + " " + Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
        } catch (IOException _) {
            return process.info().startInstant().map(Instant::toString).orElse("");
        }
    }

    private static String[] stat(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
        return stat.substring(stat.lastIndexOf(')')).split(" ", -1);
    }

    /** An orphan stays a zombie for good where the first process reaps none, as in some containers. */
    private static boolean runs(ProcessHandle process) {
        try {
            String[] stat = stat(process);
            return process.isAlive() && !(stat[STATE_FIELD].equals("Z") && stat[THREADS_FIELD].equals("1"));
        } catch (IOException _) {
            return process.isAlive();
        }
    }

    /** Runs a command to its end, and shows its output but for its error. */
    Exit run(List<String> arguments) throws IOException, InterruptedException {
        return await(start(arguments), this::show);
    }

    /** Like {@link #run}, but kills a command that does no work at all for several minutes. */
    Exit runWatched(List<String> arguments, MonotonicClock clock) throws IOException, InterruptedException {
        Process process = start(arguments);
        AtomicReference<HangDetector.Work> last = new AtomicReference<>(new HangDetector.Work(Duration.ZERO, 0));
        BooleanSupplier works = () -> {
            HangDetector.Work now = HangDetector.Work.of(process.toHandle());
            return !now.equals(last.getAndSet(now));
        };
        return awaitUnlessHung(process, this::show, works, clock, Duration.ofMinutes(1));
    }

    void say(String line) {
        out.accept(line);
    }

    private void show(String line) {
        if (!line.startsWith(ERROR) && !line.startsWith("WARNING: Using incubator")) {
            out.accept("  " + line);
        }
    }

    /** Ends the last command of this name if it still runs, and waits for that. */
    synchronized void stop(String name) {
        Optional.ofNullable(children.get(name)).ifPresent(child -> end(child.toHandle()));
    }

    synchronized Process start(List<String> arguments) throws IOException, InterruptedException {
        if (closed.getCount() == 0) {
            throw new InterruptedException("the party is stopping");
        }
        Process process = spawn(arguments);
        children.put(arguments.getFirst(), process);
        try {
            Files.writeString(folder.run().resolve(arguments.getFirst() + ".pid"), identity(process.toHandle()));
        } catch (IOException e) {
            out.accept("warning: Cannot record the process id of the " + arguments.getFirst() + ": " + e + ".");
        }
        try (OutputStream input = process.getOutputStream()) {
            input.write('\n');
        }
        return process;
    }

    /** Starts a process that runs the command only once it has read a line, so that none runs without its id on disk. */
    Process spawn(List<String> arguments) throws IOException {
        ProcessBuilder builder = ChildProcess.builder(launcher, arguments);
        builder.command().addAll(0, List.of("/bin/sh", "-c", "read -r _ && exec \"$@\"", "morphogen"));
        return builder.start();
    }

    static Exit awaitUnlessHung(
            Process process, Consumer<String> lines, BooleanSupplier answers, MonotonicClock clock, Duration interval)
            throws IOException, InterruptedException {
        HangDetector detector = new HangDetector();
        AtomicBoolean hung = new AtomicBoolean();
        PeriodicTask.Step probe = () -> {
            detector.observe(answers.getAsBoolean(), HangDetector.Work.of(process.toHandle()));
            if (detector.hangs()) {
                hung.set(true);
                process.toHandle().destroyForcibly();
            }
        };
        try (var _ = PeriodicTask.start("probe-" + process.pid(), clock, interval, probe)) {
            Exit exit = await(process, lines);
            return hung.get() ? new Exit(exit.code(), "It hung, and was killed.") : exit;
        }
    }

    private static Exit await(Process process, Consumer<String> lines) throws IOException, InterruptedException {
        String error = "";
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.accept(line);
                error = line.startsWith(ERROR) ? line.substring(ERROR.length()) : error;
            }
        }
        int code = process.waitFor();
        return error.isEmpty() ? Exit.silent(code) : new Exit(code, error);
    }

    private static void end(ProcessHandle process) {
        process.destroy();
        if (!ends(process)) {
            process.destroyForcibly();
            var _ = ends(process);
        }
    }

    /** Polls, since {@code onExit} needs the common pool, whose one thread may be the one that is ending this JVM. */
    private static boolean ends(ProcessHandle process) {
        long startNanos = System.nanoTime();
        while (runs(process) && System.nanoTime() - startNanos < GRACE.toNanos()) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(50));
        }
        return !runs(process);
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        // Unlike Process.destroy, a handle leaves the output open for the last lines.
        children.reversed().values().forEach(child -> end(child.toHandle()));
    }
}
