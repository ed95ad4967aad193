package org.morphogen.node.epoch;

import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * The epochs of one generation: the delta log on disk, the epochs that can be queried, and the chunks in memory, into
 * which the newest deltas are merged in the background. Thread-safe.
 */
public final class EpochStore implements AutoCloseable {
    /** This part of the window can be queried at least after a chunk has come late, as long as new epochs keep coming. */
    private static final int LEAST_PART = 16;

    private static final Duration LONGEST_BETWEEN_EPOCHS = Duration.ofSeconds(30);

    /** Stands for the deltas of new blocks among the problems that are reported. */
    private static final String BLOCKS = "blocks";

    private final int leastEpochs;
    private final Manifest manifest;
    private final Epoch base;
    private final DeltaLog log;
    private final LogReplay replay;
    private final GenerationFolder folder;
    private final EpochTimeline timeline;
    private final Map<ChunkId, LiveChunk> chunks = new ConcurrentSkipListMap<>();
    private final DeltaMerger merger;
    private final CheckpointScheduler checkpoints;
    private final ProblemListener problems;
    private final LogLimits limits;
    private final Backpressure backpressure;
    private final DeltaMemory.Share share;
    private final WrittenBytes written;
    private boolean closed;
    private volatile long lastAppendNanos = System.nanoTime() - LONGEST_BETWEEN_EPOCHS.toNanos();

    private EpochStore(
            Epoch base,
            Manifest manifest,
            GenerationFolder folder,
            EpochSettings settings,
            Function<Epoch, Overflow> overflows,
            ProblemListener problems) {
        this.manifest = manifest;
        this.base = base;
        this.folder = folder;
        this.problems = problems;
        this.leastEpochs = settings.windowEpochs() / LEAST_PART;
        this.written = settings.written();
        this.limits = new LogLimits(settings);
        this.log = DeltaLog.open(folder.path(), limits::fileBytes, settings.watch());
        this.replay = new LogReplay(base, manifest, log);
        this.share = settings.memory().open();
        try {
            replay.lacksOverflow(folder).ifPresent(at -> OverflowFile.write(folder.path(), overflows.apply(at)));
            this.timeline = replay.timeline(folder, settings);
        } catch (RuntimeException | Error e) {
            share.close();
            log.close();
            throw e;
        }
        this.merger = new DeltaMerger(timeline, chunks, settings.watch());
        this.checkpoints = new CheckpointScheduler(folder, log, timeline, chunks, settings, limits, problems);
        this.backpressure = new Backpressure(timeline, log, limits);
    }

    /** Receives problems of whatever writes deltas and chunks to disk. */
    public interface ProblemListener {
        /**
         * Reports a problem and what to do about it. An empty {@code problem} means that the earlier one about
         * {@code what} is solved.
         */
        void report(String what, String problem);
    }

    /**
     * Opens the epochs of a generation: reads the delta log in the generation's folder, which must exist. Fails with
     * STORAGE_FAILED if the log cannot be read or is damaged, see {@link #isDamage}.
     *
     * @param base the snapshot's epoch
     * @param overflows fetches the overflow of the epoch at which the log begins, if it is neither empty nor on disk
     */
    public static EpochStore open(
            Epoch base,
            Manifest manifest,
            GenerationFolder folder,
            EpochSettings settings,
            Function<Epoch, Overflow> overflows,
            ProblemListener problems) {
        EpochStore store = new EpochStore(base, manifest, folder, settings, overflows, problems);
        store.share.onShrink(store::trimWindow);
        store.share.measure(store.timeline::usedBytes);
        return store;
    }

    /** Takes the lock, since an epoch must not leave the window while {@link #rewind} goes back to it. */
    private synchronized void trimWindow() {
        timeline.trim();
        checkpoints.wake();
    }

    /** Whether {@link #open} failed because the delta log is damaged, so that a retry is useless. */
    public static boolean isDamage(Throwable failure) {
        return failure instanceof MorphogenException known && known.facts().containsKey(DeltaLog.DAMAGED);
    }

    /**
     * Replaces the delta log in a generation's folder by an empty one that starts at epoch {@code at}, and deletes all
     * chunk files, since no deltas lead from them to that epoch. The folder must not be in use. After a crash during
     * this call, the node finds an older epoch, perhaps without its rows. Fails with STORAGE_FAILED.
     */
    public static void restartAt(GenerationFolder folder, Epoch at, CrashPointListener watch) {
        OverflowFile.deleteIn(folder.path());
        DeltaLog.replace(folder.path(), at, watch);
        folder.keepOnly(List.of(), List.of());
    }

    /** Starts the threads that merge deltas into chunks and write chunks to disk. */
    public void start() {
        merger.start();
        checkpoints.start();
    }

    /** Returns the generation's epochs in memory, among them those that can be queried. */
    public EpochTimeline epochs() {
        return timeline;
    }

    /** Waits until old deltas leave room for a new one, or the time is over. {@link #apply} itself does not wait. */
    public void awaitRoom(Set<ChunkId> held, Duration timeout) {
        limits.holding(bytesOf(held));
        backpressure.awaitRoom(timeout);
    }

    /**
     * Adds the epoch that a delta leads to, as the new head. Once this method returns, the delta survives a crash and
     * its epoch can be queried. A delta that is already known is accepted again, without effect. Fails, changing
     * nothing, with REQUEST_INVALID, EPOCH_MISMATCH, BUSY, STORAGE_FAILED, or NOT_SERVING once this store is closed.
     *
     * @param held chunks assigned to this node; the delta must have their parts, and those of other chunks are not
     *     stored
     */
    public synchronized Epoch apply(Delta delta, Set<ChunkId> held) {
        requireOpen();
        Set<ChunkId> needed = new HashSet<>(held);
        // Adds the chunks in memory, since some may have been loaded after the caller made the set.
        needed.addAll(chunks.keySet());
        Delta own = checked(delta, needed).only(needed);
        KnownEpoch head = timeline.head();
        Epoch wanted = own.header().epoch();
        if (isKnown(wanted)) {
            return head.epoch();
        }
        if (!own.header().parentDigest().equals(head.epoch().digest())
                || own.header().number() != head.number() + 1) {
            throw mismatch("the delta does not follow this node's head", head.epoch());
        }
        KnownEpoch next = next(head, own);
        limits.holding(bytesOf(needed));
        requireRoom();
        write(own);
        timeline.append(next);
        lastAppendNanos = System.nanoTime();
        merger.wake();
        checkpoints.wake();
        return next.epoch();
    }

    /** Tells the caller alone: a reported problem would fail a publication that is just slow. */
    private void requireRoom() {
        Optional<MorphogenException> refusal = backpressure.refusal();
        if (refusal.isPresent()) {
            // A failed merge pins its deltas, and no new one would trigger its retry.
            merger.wake();
            throw refusal.get();
        }
    }

    private long bytesOf(Set<ChunkId> ids) {
        return ids.stream()
                .mapToLong(id ->
                        manifest.table(id.table()).orElseThrow().geometry().bytes(id.index()))
                .sum();
    }

    /** Writes a delta to disk. While that fails, the node takes no blocks and reports why. */
    private void write(Delta delta) {
        try {
            written.deltas().add(log.append(delta));
        } catch (MorphogenException e) {
            problems.report(BLOCKS, "blocks: " + e.explain());
            throw e;
        }
        problems.report(BLOCKS, "");
    }

    /**
     * Makes an earlier epoch of the window the head again, after a reorganisation. Fails, changing nothing, with
     * EPOCH_MISMATCH, STORAGE_FAILED, or NOT_SERVING once this store is closed.
     */
    public synchronized Epoch rewind(Bytes32 digest) {
        requireOpen();
        KnownEpoch head = timeline.head();
        if (head.epoch().digest().equals(digest)) {
            return head.epoch();
        }
        KnownEpoch to = timeline.window().stream()
                .filter(known -> known.epoch().digest().equals(digest))
                .findFirst()
                .orElseThrow(() -> mismatch("the epoch to roll back to is not in the window", head.epoch()));
        log.rewind(digest);
        timeline.rewind(to);
        checkpoints.rewound(to.number());
        merger.wake();
        return to.epoch();
    }

    /** Whether this node has all deltas that bring the chunk's rows from {@code rowsEpoch} to the head. */
    public boolean hasDeltasSince(ChunkId id, Epoch rowsEpoch) {
        if (log.lacksPiece(id, rowsEpoch.number())) {
            return false;
        }
        return timeline.known(rowsEpoch.digest()).isPresent() || log.leadsOnFrom(rowsEpoch);
    }

    /**
     * A chunk that is being copied from another replica. Until this object is closed, the node keeps the deltas that
     * bring the copied rows to the head.
     */
    public final class ArrivingChunk implements AutoCloseable {
        private final ChunkId id;
        private final EpochTimeline.Pin pin;

        private ArrivingChunk(ChunkId id, EpochTimeline.Pin pin) {
            this.id = id;
            this.pin = pin;
            checkpoints.copying(id, pin.epoch().number());
        }

        /** Returns the number of the oldest epoch at which the chunk may be copied. */
        public long oldest() {
            return pin.epoch().number();
        }

        /** Returns the epoch with this digest, if this node can bring rows from there to the head; otherwise empty. */
        public Optional<Epoch> known(Bytes32 digest) {
            return timeline.known(digest).map(KnownEpoch::epoch).filter(epoch -> epoch.number() >= oldest());
        }

        @Override
        public void close() {
            checkpoints.copyEnded(id);
            pin.close();
        }
    }

    /**
     * Whether a chunk should come a little later: with it, this node could answer few epochs for the chunks that it has, since it
     * lacks the new one's older deltas.
     */
    public boolean isTooEarlyFor(ChunkId id) {
        long lacking = log.lastEpochWithoutPiece(id);
        return lacking > 0
                && !chunks.isEmpty()
                && timeline.head().number() - lacking < leastEpochs
                && System.nanoTime() - lastAppendNanos < LONGEST_BETWEEN_EPOCHS.toNanos();
    }

    /**
     * Prepares for copying a chunk from another replica, at an epoch of this node's window from which the node has all
     * of the chunk's deltas. Fails with EPOCH_OUTSIDE_WINDOW if there is no such epoch yet.
     */
    public ArrivingChunk arrival(ChunkId id) {
        long oldest = log.lastEpochWithoutPiece(id);
        return new ArrivingChunk(id, timeline.pinOldestFrom(oldest).orElseThrow(timeline::outsideWindow));
    }

    /**
     * Adds a loaded chunk, into which deltas are merged from now on. Fails with STORAGE_FAILED if this node lacks
     * deltas of the chunk, see {@link #hasDeltasSince}, perhaps because of a reorganisation meanwhile. Epochs from
     * which the node lacks deltas of the chunk can no longer be queried.
     *
     * @param memory the chunk's rows; the chunk releases them once this method has returned, the caller if it fails
     * @param rowsEpoch epoch of the rows
     */
    public LiveChunk addChunk(ChunkId id, SegmentGeometry segments, ChunkMemory memory, Epoch rowsEpoch) {
        EpochTimeline.Pin pin = timeline.pin(rowsEpoch.digest()).orElseGet(() -> bringToWindow(id, memory, rowsEpoch));
        synchronized (this) {
            long lastIncomplete = log.lastEpochWithoutPiece(id);
            // Finds the newest epoch that the rows' epoch and the head have in common: a reorganisation may have undone
            // the rows' epoch since it was pinned.
            long common = pin.epoch().commonAncestor(timeline.head()).number();
            if (lastIncomplete > Math.min(rowsEpoch.number(), common)) {
                pin.close();
                throw FailureReason.STORAGE_FAILED.because("The delta log holds deltas that changed chunk " + id
                        + " before this node held it, and omit its rows.");
            }
            timeline.forgetBefore(lastIncomplete);
            LiveChunk chunk = new LiveChunk(id, memory, segments, pin, lastIncomplete);
            if (rowsEpoch.number() <= common) {
                checkpoints.onDisk(id, rowsEpoch.number());
            } else {
                checkpoints.forget(id);
            }
            chunks.put(id, chunk);
            merger.wake();
            checkpoints.wake();
            return chunk;
        }
    }

    /**
     * Removes a chunk, and releases its memory. It may be loaded again from its file, so no deltas are deleted until
     * the next call of {@link #localChunksLoaded}.
     */
    public void removeChunk(LiveChunk chunk) {
        checkpoints.localChunksLoaded(false);
        chunks.remove(chunk.id(), chunk);
        checkpoints.forget(chunk.id());
        chunk.release();
    }

    /**
     * Returns a chunk for reading at an epoch, which the caller must have pinned before it looked the chunk up. Fails
     * with EPOCH_OUTSIDE_WINDOW if the chunk came to this node so late that its rows at that epoch are unknown.
     */
    public ChunkAtEpoch at(LiveChunk chunk, KnownEpoch epoch) {
        // In the window, the rows of a chunk that came late are known: it is added only after the epochs that it lacks
        // have
        // left the window. Of the epochs outside, those that somebody has kept since the chunk came are known too.
        boolean known = chunk.knownFrom() <= 0
                || timeline.window().contains(epoch)
                || (epoch.number() >= chunk.knownFrom()
                        && timeline.known(epoch.epoch().digest()).isPresent());
        if (!known) {
            throw timeline.outsideWindow();
        }
        return new ChunkAtEpoch(chunk, epoch);
    }

    /** Returns the digest of a chunk's rows at an epoch; empty if the chunk is not in memory. */
    public Optional<Bytes32> digest(ChunkId id, KnownEpoch at) {
        return Optional.ofNullable(chunks.get(id))
                .map(chunk -> at(chunk, at))
                .flatMap(found -> found.chunk().lease().map(held -> {
                    try (ChunkLease lease = held) {
                        return CheckpointFile.digest(found, lease.rows());
                    }
                }));
    }

    /** Returns how much memory and disk space the generation's epochs take now. */
    public EpochStats stats() {
        try (EpochTimeline.Pin head = timeline.pinHead()) {
            int behind = chunks.values().stream()
                    .mapToInt(chunk -> chunk.segmentsBehind(head.epoch()))
                    .sum();
            return new EpochStats(timeline.span(), timeline.heapBytes(), log.bytes(), behind);
        }
    }

    /**
     * Records whether all chunks are in memory that can be loaded from this disk or from the snapshot's sources. Until
     * then no deltas are deleted, since such a chunk may need them all.
     */
    public void localChunksLoaded(boolean loaded) {
        checkpoints.localChunksLoaded(loaded);
    }

    /**
     * Reads a chunk's file slowly. If it is damaged or gone, has it written again from memory.
     *
     * @param bytesPerSecond how much may be read in a second
     * @return whether the file was right
     */
    public boolean checkFile(ChunkId id, long bytesPerSecond) throws InterruptedException {
        TableManifest table = manifest.table(id.table()).orElseThrow();
        Bytes32 digest = table.chunks().stream()
                .filter(entry -> entry.way() == id.way() && entry.index() == id.index())
                .findFirst()
                .orElseThrow()
                .sha256();
        FileCheck check = new FileCheck(bytesPerSecond);
        // A checkpoint gets its name before the snapshot's file is deleted.
        boolean exists = Files.exists(folder.chunkFile(id)) || Files.exists(folder.checkpointFile(id));
        boolean intact = exists
                && check.isCheckpoint(
                        folder.checkpointFile(id),
                        table.rowBytes(),
                        table.geometry().bytes(id.index()))
                && check.hasRows(folder.chunkFile(id), table.rowBytes(), digest);
        // A chunk that was dropped meanwhile needs no file.
        boolean right = intact || !chunks.containsKey(id);
        if (!right) {
            checkpoints.forget(id);
            checkpoints.wake();
        }
        return right;
    }

    /**
     * Reads the delta log slowly. If a file is damaged or gone, has all chunks written from memory once the head has left the window,
     * so that no restart needs it.
     *
     * @return whether the log was right
     */
    public boolean checkLog(long bytesPerSecond) throws InterruptedException {
        FileCheck check = new FileCheck(bytesPerSecond);
        for (IndexedLogFile file : log.files()) {
            if (!check.isLog(file)
                    || (Files.notExists(file.path()) && log.files().contains(file))) {
                replaceLog();
                return false;
            }
        }
        return true;
    }

    private synchronized void replaceLog() {
        log.rollOver();
        checkpoints.writeAllAfter(timeline.head().number());
    }

    /** Whether no checkpoint is due, and the log is as short as the chunks' files allow. */
    boolean isCheckpointed() {
        return checkpoints.isDone();
    }

    /** Returns the epoch of the snapshot from which the generation started. */
    public Epoch base() {
        return base;
    }

    /**
     * Stops accepting deltas and merging them. The chunks keep their rows, and the head stays at the last acknowledged
     * epoch.
     */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        merger.close();
        checkpoints.close();
        share.close();
        log.close();
    }

    private void requireOpen() {
        if (closed) {
            throw FailureReason.NOT_SERVING.because("This node is reading its delta log again. Retry later.");
        }
    }

    private static KnownEpoch next(KnownEpoch head, Delta delta) {
        try {
            return head.next(delta);
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because(e.getMessage() + ".");
        }
    }

    private Delta checked(Delta delta, Set<ChunkId> held) {
        try {
            delta.check(manifest, held);
            return delta;
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because(e.getMessage() + ".");
        }
    }

    private boolean isKnown(Epoch wanted) {
        return timeline.window().stream()
                .anyMatch(known -> known.epoch().digest().equals(wanted.digest()));
    }

    private static MorphogenException mismatch(String what, Epoch head) {
        return FailureReason.EPOCH_MISMATCH
                .because(what + ", epoch " + head + ".")
                .with("headEpoch", Long.toString(head.number()))
                .with("headDigest", head.digest().hex());
    }

    /**
     * Merges deltas from the log into rows that are older than all epochs in memory, until the rows are at the window's
     * oldest epoch. Returns the pin that keeps it readable. The later deltas are merged from memory.
     */
    private EpochTimeline.Pin bringToWindow(ChunkId id, ChunkMemory memory, Epoch rowsEpoch) {
        EpochTimeline.Pin oldest = timeline.pinOldest();
        try {
            replay.merge(id, memory, rowsEpoch, oldest.epoch().number());
            return oldest;
        } catch (RuntimeException | Error e) {
            oldest.close();
            throw e;
        }
    }
}
