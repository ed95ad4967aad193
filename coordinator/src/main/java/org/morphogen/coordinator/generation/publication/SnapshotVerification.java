package org.morphogen.coordinator.generation.publication;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Checks every file of a snapshot against its manifest, on a thread of its own, because it reads the whole snapshot
 * from disk. Can be stopped between two files. Thread-safe.
 */
final class SnapshotVerification {
    private final AtomicInteger filesChecked = new AtomicInteger();
    private final CompletableFuture<List<SizedChunk>> chunks = new CompletableFuture<>();
    private volatile int files;
    private volatile boolean strategy;

    private SnapshotVerification() {}

    /** Starts to check the files of the snapshot from which a generation is made. */
    static SnapshotVerification start(SnapshotLibrary library, GenerationRecord record) {
        SnapshotVerification verification = new SnapshotVerification();
        Thread.ofPlatform()
                .daemon()
                .name("verify-" + record.generation())
                .start(() -> verification.run(library, record));
        return verification;
    }

    int filesChecked() {
        return filesChecked.get();
    }

    int files() {
        return files;
    }

    boolean done() {
        return chunks.isDone();
    }

    /**
     * Returns the snapshot's chunks after a successful check, and throws the exception of a failed one. Call this once
     * {@link #done} returns true.
     */
    List<SizedChunk> chunks() {
        try {
            return chunks.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof MorphogenException known) {
                throw known;
            }
            throw e;
        }
    }

    void giveUp() {
        strategy = true;
    }

    private void run(SnapshotLibrary library, GenerationRecord record) {
        try {
            SnapshotDirectory snapshot = library.named(record.snapshot());
            if (!snapshot.digest().equals(record.digest())) {
                throw FailureReason.SNAPSHOT_INVALID.because(
                        "Snapshot " + record.snapshot() + " has changed since its publication began.");
            }
            files = snapshot.manifest().files().size()
                    + snapshot.manifest().smallFiles().size();
            snapshot.verify((file, bytes) -> {
                filesChecked.incrementAndGet();
                if (strategy) {
                    throw FailureReason.UNAVAILABLE.because("Verification was cancelled.");
                }
            });
            chunks.complete(SizedChunk.of(snapshot.manifest()));
        } catch (RuntimeException | Error e) {
            chunks.completeExceptionally(e);
        }
    }
}
