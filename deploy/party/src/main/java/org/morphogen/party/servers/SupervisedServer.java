package org.morphogen.party.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Backoff;

/** Runs a server, and starts it again whenever it ends or hangs. Thread-safe. */
final class SupervisedServer implements AutoCloseable {
    private static final long MAX_LOG_BYTES = 16 << 20;
    private static final Backoff RESTARTS = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** A server that has run this long is restarted at once. */
    private static final Duration HEALTHY = Duration.ofMinutes(10);

    private final Supervisor supervisor;
    private final List<String> arguments;
    private final ServerLog log;
    private final BooleanSupplier answers;
    private final Consumer<Supervisor.Exit> beforeRestart;
    private final MonotonicClock clock;
    private final CountDownLatch closed = new CountDownLatch(1);

    SupervisedServer(
            Supervisor supervisor,
            List<String> arguments,
            Path log,
            BooleanSupplier answers,
            Consumer<Supervisor.Exit> beforeRestart,
            MonotonicClock clock) {
        this.supervisor = supervisor;
        this.arguments = arguments;
        this.log = new ServerLog(log, MAX_LOG_BYTES, supervisor::say);
        this.answers = answers;
        this.beforeRestart = beforeRestart;
        this.clock = clock;
    }

    void start() throws IOException, InterruptedException {
        Process first = spawn();
        Thread.ofPlatform().daemon().name(arguments.getFirst()).start(() -> supervise(first));
    }

    private synchronized Process spawn() throws IOException, InterruptedException {
        if (closed.getCount() == 0) {
            throw new InterruptedException("the server is stopping");
        }
        return supervisor.start(arguments);
    }

    private void supervise(Process first) {
        try {
            for (int failures = 0; ; ) {
                long startNanos = clock.nanos();
                Supervisor.Exit exit;
                try {
                    exit = Supervisor.awaitUnlessHung(
                            failures == 0 ? first : spawn(), log::append, answers, clock, HangDetector.INTERVAL);
                } catch (IOException e) {
                    exit = new Supervisor.Exit(ExitCode.FAILED, e + ".");
                }
                failures = clock.nanos() - startNanos > HEALTHY.toNanos() ? 1 : failures + 1;
                // Ctrl-C reaches the children too, so their end is no news until this has passed.
                if (closed.await(RESTARTS.after(failures).toMillis(), TimeUnit.MILLISECONDS)) {
                    return;
                }
                synchronized (this) {
                    if (closed.getCount() > 0) {
                        beforeRestart.accept(exit);
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        closed.countDown();
        supervisor.stop(arguments.getFirst());
    }
}
