package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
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
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.ChunkId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the delta log on disk from growing forever. Writes the chunks again in turn, the one with the oldest file
 * first, at the pace of {@link LogLimits}, and deletes the deltas that no file needs any more. Each chunk is written at
 * the epoch that is then the oldest of the window, which no reorganisation can undo.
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
    private final LogLimits limits;
    private final EpochStore.ProblemListener problems;
    /** The epoch at which each chunk is on disk; no entry for a chunk whose file is missing or unusable. */
    private final Map<ChunkId, Long> onDisk = new ConcurrentHashMap<>();

    /** Chunks that are being copied from another replica, each with the oldest epoch at which it may arrive. */
    private final Map<ChunkId, Long> copying = new ConcurrentHashMap<>();

    private final Semaphore due = new Semaphore(0);
    private final Thread thread =
            Thread.ofPlatform().name("checkpoint").daemon().unstarted(this::run);
    private volatile boolean localChunksLoaded;
    private volatile long damagedEpoch = NOT_ON_DISK;
    private Overflow writtenOverflow = Overflow.EMPTY;
    private boolean failed;

    private record Stored(LiveChunk chunk, long epoch) {}

    CheckpointScheduler(
            GenerationFolder folder,
            DeltaLog deltas,
            EpochTimeline timeline,
            Map<ChunkId, LiveChunk> chunks,
            EpochSettings settings,
            LogLimits limits,
            EpochStore.ProblemListener problems) {
        this.folder = folder;
        this.deltas = deltas;
        this.timeline = timeline;
        this.chunks = chunks;
        this.settings = settings;
        this.limits = limits;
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

    /** Has every chunk written at a later epoch than this one, up to which the log is damaged. */
    void writeAllAfter(long epoch) {
        damagedEpoch = epoch;
        wake();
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
        wake();
    }

    /**
     * Records whether all chunks are in memory that can be loaded from this disk or from the snapshot's sources. Until
     * then no deltas are deleted, since such a chunk may need them all.
     */
    synchronized void localChunksLoaded(boolean loaded) {
        localChunksLoaded = loaded;
        wake();
    }

    private void run() {
        try {
            while (true) {
                due.acquire();
                due.drainPermits();
                failed = !write();
                if (failed) {
                    TimeUnit.NANOSECONDS.sleep(PAUSE_AFTER_FAILURE.toNanos());
                    wake();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether no checkpoint is due, and no file of the log can be deleted. */
    boolean isDone() {
        return next().isEmpty()
                && !deltas.hasFileBefore(needed(timeline.oldest().number()));
    }

    /** Deletes the deltas that nothing needs, and writes the next chunk if it is due. Returns false if that failed. */
    private boolean write() throws InterruptedException {
        if (!failed && isDone()) {
            return true;
        }
        try {
            shortenLog();
            next().ifPresent(this::write);
            problems.report(WHAT, "");
            wake();
            return true;
        } catch (MorphogenException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("the node is stopping during a checkpoint");
            }
            LOG.warn("Writing checkpoints failed; the older files are kept. {}", e.explain());
            problems.report(WHAT, "checkpoint: " + e.explain());
            return false;
        } catch (RuntimeException | Error e) {
            LOG.error("Writing checkpoints failed; the older files are kept", e);
            problems.report(WHAT, "checkpoint: " + e);
            return false;
        }
    }

    /** Returns a chunk that has no usable file, or else the one whose turn has come. */
    private Optional<LiveChunk> next() {
        List<Stored> oldestFirst = chunks.values().stream()
                .map(chunk -> new Stored(chunk, onDisk.getOrDefault(chunk.id(), NOT_ON_DISK)))
                .sorted(Comparator.comparingLong(Stored::epoch))
                .toList();
        return oldestFirst.stream()
                .findFirst()
                .filter(first -> first.epoch() == NOT_ON_DISK || (localChunksLoaded && isDue(oldestFirst)))
                .map(Stored::chunk);
    }

    private boolean isDue(List<Stored> oldestFirst) {
        long window = timeline.oldest().number();
        List<LogLimits.ChunkAge> ages = oldestFirst.stream()
                .map(stored -> new LogLimits.ChunkAge(stored.chunk().bytes(), deltas.between(stored.epoch(), window)))
                .toList();
        long cycleBytes = limits.cycleBytes(
                ages.stream().mapToLong(LogLimits.ChunkAge::bytes).sum());
        long first = oldestFirst.getFirst().epoch();
        if (first <= damagedEpoch && damagedEpoch < window) {
            return true;
        }
        // The log's files are deleted whole, so a chunk keeps more of the log than it needs.
        return first < window && (limits.isDue(ages) || deltas.bytesKept(first, window) > cycleBytes);
    }

    private void shortenLog() {
        KnownEpoch oldest = timeline.oldest();
        long needed = needed(oldest.number());
        if (deltas.hasFileBefore(needed)) {
            keepOverflow(oldest.overflow());
            deltas.forgetBefore(needed);
        }
    }

    /** Writes the overflow of an epoch to disk, so that the log needs only the deltas after that epoch for it. */
    private void keepOverflow(Overflow overflow) {
        if (!overflow.equals(Overflow.EMPTY) && !overflow.equals(writtenOverflow)) {
            // A write that fails may have replaced the file nevertheless.
            writtenOverflow = Overflow.EMPTY;
            OverflowFile.write(folder.path(), overflow);
            writtenOverflow = overflow;
        }
    }

    /**
     * Returns the oldest epoch at which a chunk is on disk or may arrive from another replica, at most
     * {@code otherwise}. The log must keep the deltas after it. Ignores chunks that were removed from this node, since
     * their files may have been written later.
     */
    private synchronized long needed(long otherwise) {
        if (!localChunksLoaded) {
            return NOT_ON_DISK;
        }
        long oldestCopied = copying.values().stream().mapToLong(Long::longValue).reduce(otherwise, Math::min);
        return chunks.keySet().stream()
                .mapToLong(id -> onDisk.getOrDefault(id, NOT_ON_DISK))
                .reduce(oldestCopied, Math::min);
    }

    private void write(LiveChunk chunk) {
        Optional<ChunkLease> held = chunk.lease();
        if (held.isEmpty()) {
            return;
        }
        Path file = folder.checkpointFile(chunk.id());
        try (ChunkLease lease = held.get();
                EpochTimeline.Pin oldest = timeline.pinOldest()) {
            KnownEpoch at = oldest.epoch();
            CheckpointFile.write(file, new ChunkAtEpoch(chunk, at), lease.rows(), settings);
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
