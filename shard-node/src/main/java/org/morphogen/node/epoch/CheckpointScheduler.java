package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.server.disk.DurableFile;
import org.morphogen.snapshot.ChunkId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the delta log on disk from growing forever. When the log is too long, writes every chunk to disk again, one at
 * a time, at the oldest epoch of the window, which no reorganisation can undo. Older deltas are then deleted. Deltas
 * that the window needs stay and do not count, so that a long window does not cause all chunks to be written for every
 * block.
 *
 * <p>A chunk that was copied from another replica may be on disk at an epoch that is undone later; it is then written
 * again at once. Runs on its own thread, and needs disk space for one more chunk.
 */
final class CheckpointScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointScheduler.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);
    private static final String WHAT = "checkpoint";
    private static final long NOT_ON_DISK = -1;

    private final GenerationFolder folder;
    private final DeltaLog deltas;
    private final EpochTimeline timeline;
    private final Map<ChunkId, LiveChunk> chunks;
    private final EpochSettings settings;
    private final EpochStore.ProblemListener problems;
    /** The epoch at which each chunk is on disk; no entry for a chunk whose file is missing or unusable. */
    private final Map<ChunkId, Long> onDisk = new ConcurrentHashMap<>();

    /** Chunks that are being copied from another replica, each with the oldest epoch at which it may arrive. */
    private final Map<ChunkId, Long> copying = new ConcurrentHashMap<>();

    private final Semaphore due = new Semaphore(0);
    private final Thread thread =
            Thread.ofPlatform().name("checkpoint").daemon().unstarted(this::run);
    private volatile boolean localChunksLoaded;

    CheckpointScheduler(
            GenerationFolder folder,
            DeltaLog deltas,
            EpochTimeline timeline,
            Map<ChunkId, LiveChunk> chunks,
            EpochSettings settings,
            EpochStore.ProblemListener problems) {
        this.folder = folder;
        this.deltas = deltas;
        this.timeline = timeline;
        this.chunks = chunks;
        this.settings = settings;
        this.problems = problems;
    }

    void start() {
        thread.start();
    }

    /** Makes the background thread check soon whether chunks must be written to disk again. */
    void wake() {
        due.release();
    }

    /** Records the epoch at which a chunk is on disk. */
    void onDisk(ChunkId chunk, long epoch) {
        onDisk.put(chunk, epoch);
    }

    /**
     * Records that a reorganisation has undone all epochs after {@code to}, so that chunks on disk at such an epoch are
     * written again.
     */
    void rewound(long to) {
        if (onDisk.values().removeIf(epoch -> epoch > to)) {
            wake();
        }
    }

    /** Records that a chunk is not on disk, or that its file is unusable. */
    void forget(ChunkId chunk) {
        onDisk.remove(chunk);
    }

    /**
     * Keeps the deltas after {@code oldestEpoch} in the log for a chunk that is being copied from another replica,
     * until {@link #copyEnded}.
     */
    void copying(ChunkId chunk, long oldestEpoch) {
        copying.put(chunk, oldestEpoch);
    }

    /**
     * Records that copying a chunk from another replica has succeeded or failed, so that its deltas need not be kept
     * for it any more.
     */
    void copyEnded(ChunkId chunk) {
        copying.remove(chunk);
    }

    /**
     * Records whether all chunks are in memory that can be loaded from this disk or from the snapshot's sources. Until
     * then no deltas are deleted, since such a chunk may need them all.
     */
    void localChunksLoaded(boolean loaded) {
        localChunksLoaded = loaded;
        wake();
    }

    private void run() {
        try {
            while (true) {
                due.acquire();
                due.drainPermits();
                if (!write()) {
                    TimeUnit.NANOSECONDS.sleep(PAUSE_AFTER_FAILURE.toNanos());
                    wake();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean logIsTooLong() {
        return deltas.bytes() - timeline.windowBytes() > settings.logBytes();
    }

    /** Writes those chunks to disk whose files are missing or too old. Returns false if that failed. */
    private boolean write() throws InterruptedException {
        boolean all = localChunksLoaded && logIsTooLong();
        if (!all && chunks.keySet().stream().allMatch(onDisk::containsKey)) {
            return true;
        }
        try (EpochTimeline.Pin oldest = timeline.pinOldest()) {
            writeOlderThan(all ? oldest.epoch().number() : 0, oldest.epoch());
            if (all) {
                keepOverflow(oldest.epoch());
                deltas.forgetBefore(needed(oldest.epoch().number()));
            }
            problems.report(WHAT, "");
            return true;
        } catch (MorphogenException e) {
            LOG.warn("Writing checkpoints failed; the older files stay. {}", e.explain());
            problems.report(WHAT, "checkpoint: " + e.explain());
            return false;
        } catch (RuntimeException | Error e) {
            LOG.error("Writing checkpoints failed; the older files stay", e);
            problems.report(WHAT, "checkpoint: " + e);
            return false;
        }
    }

    private void writeOlderThan(long epoch, KnownEpoch at) throws InterruptedException {
        for (LiveChunk chunk : chunks.values()) {
            if (onDisk.getOrDefault(chunk.id(), NOT_ON_DISK) < epoch) {
                write(chunk, at);
            }
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    /** Writes the overflow of an epoch to disk, so that the log needs only the deltas after that epoch for it. */
    private void keepOverflow(KnownEpoch at) {
        if (!at.overflow().equals(Overflow.EMPTY)) {
            OverflowFile.write(folder.path(), at.overflow());
        }
    }

    /**
     * Returns the oldest epoch at which a chunk is on disk or may arrive from another replica, at most
     * {@code otherwise}. The log must keep the deltas after it. Ignores chunks that were removed from this node, since
     * their files may have been written later.
     */
    private long needed(long otherwise) {
        long oldestCopied = copying.values().stream().mapToLong(Long::longValue).reduce(otherwise, Math::min);
        return chunks.keySet().stream()
                .mapToLong(id -> onDisk.getOrDefault(id, NOT_ON_DISK))
                .reduce(oldestCopied, Math::min);
    }

    private void write(LiveChunk chunk, KnownEpoch at) {
        Optional<ChunkLease> held = chunk.lease();
        if (held.isEmpty()) {
            return;
        }
        Path file = folder.checkpointFile(chunk.id());
        try (ChunkLease lease = held.get()) {
            CheckpointFile.write(file, new ChunkAtEpoch(chunk, at), lease.rows(), settings.watch());
            onDisk.put(chunk.id(), at.number());
            DurableFile.delete(folder.chunkFile(chunk.id()));
        } catch (IOException e) {
            // Ignores the failure if the chunk was removed from this node meanwhile, since its files are then deleted.
            if (chunks.containsKey(chunk.id())) {
                throw StorageFailures.failed("write", file, e);
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
