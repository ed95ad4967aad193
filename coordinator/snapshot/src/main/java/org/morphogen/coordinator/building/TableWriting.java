package org.morphogen.coordinator.building;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.morphogen.coordinator.building.table.TableBuilder;
import org.morphogen.coordinator.building.table.TableBuilder.SortedTable;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.TableManifest;

/**
 * Writes the chunks of one table after another, while the calling thread sorts the records of the next one. Finding rows is
 * the work of one thread, and writing waits for the disk, so together they take less time.
 */
final class TableWriting implements AutoCloseable {
    private final TableBuilder builder;
    private final BuildWorkers workers;
    private final ExecutorService writer;
    private Optional<Future<TableManifest>> current = Optional.empty();

    TableWriting(TableBuilder builder, int threads) {
        this.builder = builder;
        // A thread waits for the disk at the end of each chunk, so one more keeps the processors busy.
        this.workers = new BuildWorkers(threads == 1 ? 1 : Math.min(threads + 1, BuildWorkers.MAX_THREADS));
        this.writer = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name("build-writer").daemon().factory());
    }

    /** Begins to write a table. The one before must be finished, so that the records of two tables at most are on disk. */
    void begin(SortedTable table) {
        current = Optional.of(writer.submit(() -> builder.write(table, workers)));
    }

    /** Waits until the table is written. Returns it, or empty if none was begun. */
    Optional<TableManifest> finish() throws IOException {
        if (current.isEmpty()) {
            return Optional.empty();
        }
        Future<TableManifest> table = current.get();
        current = Optional.empty();
        try {
            return Optional.of(table.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.STORAGE_FAILED.because("The build was interrupted.");
        } catch (ExecutionException e) {
            throw failure(Objects.requireNonNull(e.getCause()));
        }
    }

    private static IOException failure(Throwable cause) {
        return switch (cause) {
            case IOException failed -> failed;
            case RuntimeException unchecked -> throw unchecked;
            case Error error -> throw error;
            default -> throw new IllegalStateException(cause);
        };
    }

    /** Waits until nothing is written any more. What was written is kept. */
    @Override
    public void close() {
        writer.close();
        workers.close();
    }
}
