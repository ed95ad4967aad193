package org.morphogen.node.epoch;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.morphogen.fixture.Waits;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Holder;

/**
 * A node process that runs a script, and kills itself after a certain step has occurred a number of times, without
 * another write. For each acknowledged move it prints the number of moves and the length of the newest log file.
 * Arguments: the node's folder, a working folder, the seed, the number of moves made before, the step, the number of
 * times.
 */
final class CrashMain {
    /** Exit code of a killed process. */
    static final int KILLED = 137;

    private static final long MEMORY = 64L << 20;
    private static final int MAX_MOVES = 1500;

    private static final Semaphore MOVES = new Semaphore(0);

    private CrashMain() {}

    public static void main(String[] args) throws IOException {
        Awaitility.setDefaultTimeout(Waits.TIMEOUT);
        Thread.ofPlatform().daemon().start(CrashMain::reportHang);
        Path folder = Path.of(args[0]);
        CrashScript script = new CrashScript(Path.of(args[1]), Long.parseLong(args[2]));
        script.skipTo(Integer.parseInt(args[3]));
        CrashPointListener.Step last = CrashPointListener.Step.valueOf(args[4]);
        AtomicInteger left = new AtomicInteger(Integer.parseInt(args[5]));
        try (Holder node = new Holder(0, folder, MEMORY, UnfinishedDiskFile::open, CrashScript.settings(step -> {
            if (step == last && left.decrementAndGet() == 0) {
                Runtime.getRuntime().halt(KILLED);
            }
        }))) {
            node.awaitComplete(1);
            EpochStore store = node.generations().find(1).orElseThrow().store().orElseThrow();
            for (int move = 0; move < MAX_MOVES; move++) {
                CrashScript.Move next = script.next();
                next.applyTo(store, script.held());
                MOVES.release();
                Path log = newestLog(node.directory().generation(1).path());
                System.out.println(script.done() + " " + log.getFileName() + " " + Files.size(log));
            }
        }
        System.exit(0);
    }

    /** Once the moves have stalled, prints where each thread stands in our code, and ends the process. */
    private static void reportHang() {
        while (Uninterruptibles.tryAcquireUninterruptibly(MOVES, Waits.TIMEOUT)) {
            MOVES.drainPermits();
        }
        Thread.getAllStackTraces()
                .forEach((thread, frames) -> Stream.of(frames)
                        .filter(frame -> frame.getClassName().startsWith("org.morphogen"))
                        .findFirst()
                        .ifPresent(own -> System.err.printf(
                                "%s hangs in %s, from %s:%d%n",
                                thread.getName(), frames[0].getMethodName(), own.getFileName(), own.getLineNumber())));
        Runtime.getRuntime().halt(1);
    }

    /** Returns the log file that is being written. */
    static Path newestLog(Path generation) throws IOException {
        try (Stream<Path> all = Files.list(generation)) {
            return all.filter(path -> path.toString().endsWith(".log"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }
}
