package org.morphogen.coordinator.building.workers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.morphogen.failure.FailureReason;

/**
 * The threads that share the work of a snapshot build. Work is divided into as many parts as there are threads; its
 * result must not depend on the number of parts. Only one thread may use an instance; it waits while the others work.
 */
public final class BuildWorkers implements AutoCloseable {
    /** Maximum number of threads. */
    public static final int MAX_THREADS = 1024;

    private final int threads;
    private final ExecutorService executor;

    /** Creates 1 to {@value #MAX_THREADS} threads. With 1, the calling thread does all the work itself. */
    public BuildWorkers(int threads) {
        if (threads < 1 || threads > MAX_THREADS) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "threads: " + threads + " is not between 1 and " + MAX_THREADS + ".");
        }
        this.threads = threads;
        this.executor = Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().name("build-", 0).daemon().factory());
    }

    /** Returns the number of processors that this process may use, at most {@link #MAX_THREADS}. */
    public static int allProcessors() {
        return Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors());
    }

    /** Returns the number of threads, which is also the number of parts into which work is divided. */
    public int threads() {
        return threads;
    }

    /**
     * Divides work into parts, runs them at the same time, and returns when all are done. Work of fewer than
     * {@code minParallelUnits} units runs as one part on the calling thread. The caller sees everything that the parts
     * wrote. If a part fails, its exception is thrown after all parts have ended.
     */
    public void share(long units, long minParallelUnits, Part work) {
        if (threads == 1 || units < minParallelUnits) {
            work.run(0, 1);
            return;
        }
        List<Future<?>> parts = new ArrayList<>();
        try {
            for (int part = 0; part < threads; part++) {
                int index = part;
                parts.add(executor.submit(() -> work.run(index, threads)));
            }
        } catch (OutOfMemoryError e) {
            awaitAll(parts);
            throw FailureReason.CAPACITY_LACKING.because(
                    "threads: the system started only " + parts.size() + " of " + threads + "; use fewer threads.");
        }
        awaitAll(parts).ifPresent(failed -> {
            throw rethrown(failed);
        });
        if (Thread.currentThread().isInterrupted()) {
            throw FailureReason.STORAGE_FAILED.because("The build was interrupted.");
        }
    }

    /**
     * Does tasks 0 to {@code tasks} - 1, each on the next thread that is free, and returns when all are done. After a
     * failure no further task begins.
     */
    public void forEach(int tasks, IntConsumer task) {
        AtomicInteger next = new AtomicInteger();
        share(tasks, 2, (part, parts) -> {
            try {
                for (int i = next.getAndIncrement(); i < tasks; i = next.getAndIncrement()) {
                    task.accept(i);
                }
            } finally {
                next.set(tasks);
            }
        });
    }

    /**
     * Reads units of work one after another, works on many at once, and passes the results on in the order of the units.
     * The calling thread receives the results, another one reads. At most four units for each thread wait in memory.
     */
    public <T, R> void inOrder(UnitSource<T> source, Function<? super T, ? extends R> work, UnitTarget<R> target)
            throws IOException {
        BlockingQueue<Future<Optional<R>>> ahead = new ArrayBlockingQueue<>(2 * threads);
        Thread reader = Thread.ofPlatform().daemon().name("build-reader").start(() -> read(source, work, ahead));
        try {
            for (Optional<R> done = ahead.take().get();
                    done.isPresent();
                    done = ahead.take().get()) {
                target.accept(done.get());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failed) {
                throw failed;
            }
            throw rethrown(Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.STORAGE_FAILED.because("The build was interrupted.");
        } finally {
            stop(reader, ahead);
        }
    }

    private <T, R> void read(
            UnitSource<T> source, Function<? super T, ? extends R> work, BlockingQueue<Future<Optional<R>>> ahead) {
        try {
            try {
                for (Optional<T> next = source.next(); next.isPresent(); next = source.next()) {
                    T unit = next.get();
                    ahead.put(executor.submit(() -> Optional.of(work.apply(unit))));
                }
                ahead.put(CompletableFuture.completedFuture(Optional.empty()));
            } catch (IOException | RuntimeException | Error e) {
                ahead.put(CompletableFuture.failedFuture(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the reader, which may wait for room or for input, and the work that nobody will ask for. */
    private static void stop(Thread reader, BlockingQueue<? extends Future<?>> ahead) {
        reader.interrupt();
        for (Future<?> left = ahead.poll(); left != null; left = ahead.poll()) {
            left.cancel(false);
        }
    }

    /**
     * Waits for all parts even if one fails, because they use resources that the caller closes afterwards. Returns the
     * first failure.
     */
    private static Optional<Throwable> awaitAll(List<Future<?>> parts) {
        Optional<Throwable> failure = Optional.empty();
        boolean interrupted = false;
        for (Future<?> part : parts) {
            for (boolean done = false; !done; ) {
                try {
                    part.get();
                    done = true;
                } catch (ExecutionException e) {
                    done = true;
                    failure = failure.or(() -> Optional.ofNullable(e.getCause()));
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return failure;
    }

    /**
     * Returns the first unit of part {@code part}, counted from 0, if {@code units} units are divided evenly into
     * {@code parts} parts. Returns {@code units} if {@code part} equals {@code parts}.
     */
    public static long start(long units, int part, int parts) {
        return units / parts * part + Math.min(part, units % parts);
    }

    private static RuntimeException rethrown(Throwable cause) {
        return switch (cause) {
            case RuntimeException unchecked -> unchecked;
            case Error error -> throw error;
            default -> new IllegalStateException(cause);
        };
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    /** Reads the units of work for {@link #inOrder}. */
    public interface UnitSource<T> {
        /** Returns the next unit, or empty at the end. */
        Optional<T> next() throws IOException;
    }

    /** Receives the results of {@link #inOrder}. */
    public interface UnitTarget<R> {
        /** Receives the result for the next unit. */
        void accept(R result) throws IOException;
    }

    /** Work that {@link #share} divides into parts. */
    public interface Part {
        /** Does part {@code part}, counted from 0, of {@code parts} equal parts of the work. */
        void run(int part, int parts);
    }
}
