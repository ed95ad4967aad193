package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.protocol.v1.DeltaLogRecord;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.ChunkId;

/**
 * The deltas of one generation on disk, in the order in which they came, and the rewinds to earlier epochs. Each is
 * synced before {@link #append} or {@link #rewind} returns. The files are {@code deltas-0000000001.log} and so on; the
 * oldest are deleted when no chunk needs them any more. The log starts at the snapshot's epoch, or at the one given to
 * {@link #replace}. It keeps one file open, and some 450 bytes per delta on the heap. Thread-safe.
 *
 * <p>A crash may leave an incomplete record at the log's end, which was never acknowledged: opening the log removes it.
 * Of the older files, opening reads only the indexes. Damage is found when the bytes are needed, and never skipped.
 */
final class DeltaLog implements AutoCloseable {
    /** Marks the exception for a delta log that can be read but is damaged, so that a retry is useless. */
    static final String DAMAGED = "damagedLog";

    /** Files are deleted whole, so those with tiny deltas must end too. */
    private static final int MAX_FILE_RECORDS = 256;

    private final LogFolder folder;
    private final LongSupplier fileBytes;
    private final CrashPointListener watch;
    private final List<IndexedLogFile> files = new ArrayList<>();
    private final Map<ChunkId, ChunkId> internedIds = new ConcurrentHashMap<>();
    /** The deltas that lead to the newest epoch, by the number of the epoch that each leads to. */
    private final NavigableMap<Long, DeltaLogEntry> chain = new TreeMap<>();

    /**
     * For each chunk, the last epoch whose delta changed the chunk but is stored without the chunk's part. Such deltas
     * came before the chunk was assigned to this node, or the part is damaged.
     */
    private final Map<ChunkId, Long> lastWithoutPiece = new HashMap<>();

    private Optional<Epoch> beginning = Optional.empty();
    private Optional<Bytes32> tip = Optional.empty();
    private @Nullable DeltaLogFile newest;
    private long nextNumber = 1;
    private boolean broken;
    private boolean rollsOver;

    private DeltaLog(Path folder, LongSupplier fileBytes, CrashPointListener watch) {
        this.folder = new LogFolder(folder);
        this.fileBytes = fileBytes;
        this.watch = watch;
    }

    /**
     * Opens the delta log in an existing folder. Fails with STORAGE_FAILED if the log is damaged or cannot be read.
     *
     * @param fileBytes size at which the log continues in a new file
     */
    static DeltaLog open(Path folder, LongSupplier fileBytes, CrashPointListener watch) {
        DeltaLog log = new DeltaLog(folder, fileBytes, watch);
        try {
            log.openFiles();
            return log;
        } catch (DeltaLogFile.NoDeltaLog e) {
            log.close();
            throw damaged(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            log.close();
            throw StorageFailures.failed("read the delta log in", folder, e);
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    /**
     * Replaces the delta log in a folder, damaged or not, with one that starts at {@code beginning}. The old log must
     * not be open. After a crash during this call, the newer part of the old log is left, or nothing. Fails with
     * STORAGE_FAILED.
     */
    static void replace(Path folder, Epoch beginning, CrashPointListener watch) {
        LogFolder log = new LogFolder(folder);
        try {
            for (long old : log.numbers()) {
                LogFolder.delete(log.file(old));
                watch.reached(CrashPointListener.Step.LOG_SHORTENED);
            }
            try (DeltaLogFile file = DeltaLogFile.open(log.file(1))) {
                file.append(DeltaLogRecord.newBuilder()
                        .setBeginAt(DeltaCodec.write(beginning))
                        .build()
                        .toByteArray());
                file.sync();
            }
            DurableFile.syncFolderOf(log.file(1));
            watch.reached(CrashPointListener.Step.LOG_BEGUN);
        } catch (IOException e) {
            throw StorageFailures.failed("replace the delta log in", folder, e);
        }
    }

    /**
     * Returns the epoch that the delta log starts at; empty if that is the snapshot's epoch, or if the log's start was
     * deleted.
     */
    synchronized Optional<Epoch> beginning() {
        return beginning;
    }

    /** Returns the digest of the newest epoch that the log's deltas lead to; empty while the log is empty. */
    synchronized Optional<Bytes32> tip() {
        return tip;
    }

    /** Returns the total size of the delta log's files. */
    synchronized long bytes() {
        return files.stream().mapToLong(IndexedLogFile::diskBytes).sum();
    }

    /**
     * Whether a delta after epoch {@code after} changed the chunk, but is stored without the chunk's part, so that the
     * chunk cannot be brought from that epoch to the head.
     */
    synchronized boolean lacksPiece(ChunkId chunk, long after) {
        return lastEpochWithoutPiece(chunk) > after;
    }

    /**
     * Returns the last epoch whose delta changed the chunk, but is stored without the chunk's part; 0 if there is none.
     */
    synchronized long lastEpochWithoutPiece(ChunkId chunk) {
        return lastWithoutPiece.getOrDefault(chunk, 0L);
    }

    /**
     * Returns the positions of the deltas that lead to the newest epoch, oldest first, from as far back as the log
     * reaches.
     */
    synchronized List<DeltaLogEntry> chain() {
        return List.copyOf(chain.values());
    }

    /** Returns the part of {@link #chain} that leads from one epoch to a later one. */
    synchronized List<DeltaLogEntry> chain(long from, long to) {
        return List.copyOf(chain.subMap(from, false, to, true).values());
    }

    /** Whether one of the deltas that lead to the newest epoch starts at this epoch. */
    synchronized boolean leadsOnFrom(Epoch epoch) {
        DeltaLogEntry next = chain.get(epoch.number() + 1);
        return next != null && next.parentDigest().equals(epoch.digest());
    }

    /** Returns how much the log has grown from one epoch to another, undone deltas included. */
    synchronized LogSpan between(long from, long to) {
        return from < to ? new LogSpan(endOf(to) - endOf(from), to - from) : LogSpan.NONE;
    }

    private long endOf(long epoch) {
        Map.Entry<Long, DeltaLogEntry> last = chain.floorEntry(epoch);
        if (last != null) {
            return last.getValue().end();
        }
        return files.isEmpty() ? 0 : files.getFirst().start();
    }

    /** Returns the bytes up to epoch {@code to} that stay for rows at {@code from}; 0 if one file has both epochs. */
    synchronized long bytesKept(long from, long to) {
        return startOfFile(from) < startOfFile(to) ? endOf(to) - startOfFile(from) : 0;
    }

    private long startOfFile(long epoch) {
        Map.Entry<Long, DeltaLogEntry> first = chain.ceilingEntry(epoch);
        return first == null ? 0 : first.getValue().file().start();
    }

    /**
     * Returns the length of the log from its second file up to an epoch. The first does not count: it may stay however
     * new the checkpoints are, and have a delta of any size.
     */
    synchronized LogSpan backlog(long epoch) {
        if (!hasFileBefore(epoch)) {
            return LogSpan.NONE;
        }
        return new LogSpan(endOf(epoch) - files.getFirst().end(), epoch - chain.firstKey());
    }

    /**
     * Appends a delta to the log, and returns the size of its record. The delta survives a crash once this method
     * returns. Fails with STORAGE_FAILED, and then leaves the log unchanged.
     */
    synchronized long append(Delta delta) {
        return add(DeltaLogRecord.newBuilder().setDelta(DeltaCodec.write(delta)).build());
    }

    /** Records that the log cannot give a chunk's piece of the delta that leads to an epoch. */
    synchronized void recordMissingPiece(ChunkId chunk, long epoch) {
        lastWithoutPiece.merge(chunk, epoch, Math::max);
    }

    /**
     * Records that a reorganisation has undone all epochs after {@code to}. The record survives a crash once this
     * method returns.
     */
    synchronized void rewind(Bytes32 to) {
        add(DeltaLogRecord.newBuilder().setRewindTo(DeltaCodec.bytes(to)).build());
    }

    synchronized List<IndexedLogFile> files() {
        return List.copyOf(files);
    }

    /** Puts the next record into a new file, so that all present ones can be deleted. */
    synchronized void rollOver() {
        rollsOver = true;
    }

    /** Whether {@link #forgetBefore} would delete a file. */
    synchronized boolean hasFileBefore(long epoch) {
        return files.size() > 1
                && startOfFile(epoch) > files.getFirst().start()
                && beginning.filter(at -> at.number() >= epoch).isEmpty();
    }

    /**
     * Deletes the log's oldest files whose deltas all lead to epochs before {@code epoch}. The delta that leads to
     * {@code epoch} itself stays, since it contains that epoch's block.
     */
    synchronized void forgetBefore(long epoch) {
        while (hasFileBefore(epoch)) {
            IndexedLogFile oldest = files.getFirst();
            try {
                // Deletes the file before the log forgets it: if the deletion fails, the later files must stay too.
                LogFolder.delete(oldest.path());
            } catch (IOException e) {
                throw StorageFailures.failed("remove", oldest.path(), e);
            }
            files.removeFirst();
            beginning = Optional.empty();
            while (chain.sequencedValues().getFirst().file().equals(oldest)) {
                chain.pollFirstEntry();
            }
            watch.reached(CrashPointListener.Step.LOG_SHORTENED);
        }
    }

    private void openFiles() throws IOException {
        folder.deleteStrayIndexes();
        List<Long> numbers = folder.numbers();
        for (long number : numbers) {
            if (!files.isEmpty() && number != nextNumber) {
                throw damaged("File " + folder.file(nextNumber) + " of the delta log is missing");
            }
            nextNumber = number + 1;
            IndexedLogFile file = addFile(folder.file(number));
            if (number < numbers.getLast()) {
                follow(file.loadFinished());
            } else {
                newest = DeltaLogFile.open(file.path());
                follow(file.loadNewest(newest));
            }
        }
    }

    private IndexedLogFile addFile(Path path) {
        long start = files.isEmpty() ? 0 : files.getLast().end();
        files.add(new IndexedLogFile(path, start, id -> internedIds.computeIfAbsent(id, _ -> id)));
        return files.getLast();
    }

    /** Moves the chain as the next records of the last file say. */
    private void follow(LogIndex.Summary records) {
        records.lastWithoutPiece().forEach(this::recordMissingPiece);
        for (LogStep step : records.steps()) {
            switch (step) {
                case LogStep.Begin begin -> {
                    beginning = Optional.of(begin.epoch());
                    endChainAt(begin.epoch().digest());
                }
                case LogStep.Rewind rewind -> endChainAt(rewind.to());
                case LogStep.Append append -> {
                    endChainAt(append.parentDigest());
                    chain.put(append.epoch().number(), new DeltaLogEntry(append, files.getLast()));
                    tip = Optional.of(append.epoch().digest());
                }
            }
        }
    }

    private void endChainAt(Bytes32 digest) {
        while (!chain.isEmpty()
                && !chain.sequencedValues().getLast().epoch().digest().equals(digest)) {
            chain.pollLastEntry();
        }
        tip = Optional.of(digest);
    }

    private long add(DeltaLogRecord record) {
        DeltaLogFile file = fileWithRoom();
        long at = write(file, record);
        follow(files.getLast().add(record, file.size()));
        return file.size() - at;
    }

    private DeltaLogFile fileWithRoom() {
        if (broken) {
            throw FailureReason.STORAGE_FAILED.because(
                    "The delta log in " + folder.path() + " could not be written. Fix the disk and restart the node.");
        }
        DeltaLogFile current = newest;
        if (current != null
                && !rollsOver
                && current.size() < fileBytes.getAsLong()
                && files.getLast().records() < MAX_FILE_RECORDS) {
            return current;
        }
        try {
            DeltaLogFile next = newFile();
            newest = next;
            rollsOver = false;
            addFile(next.path());
            if (current != null) {
                files.get(files.size() - 2).finish();
                current.close();
            }
            watch.reached(CrashPointListener.Step.LOG_ROLLED);
            return next;
        } catch (IOException e) {
            throw StorageFailures.failed("write the delta log in", folder.path(), e);
        }
    }

    private DeltaLogFile newFile() throws IOException {
        Path path = folder.file(nextNumber);
        DeltaLogFile file = DeltaLogFile.open(path);
        try {
            DurableFile.syncFolderOf(path);
        } catch (IOException | RuntimeException | Error e) {
            file.close();
            throw e;
        }
        nextNumber++;
        return file;
    }

    private long write(DeltaLogFile file, DeltaLogRecord record) {
        long before = file.size();
        try {
            file.append(record.toByteArray());
            watch.reached(CrashPointListener.Step.LOG_WRITTEN);
            file.sync();
            watch.reached(CrashPointListener.Step.LOG_SYNCED);
            return before;
        } catch (IOException e) {
            removeRecord(file, before);
            throw StorageFailures.failed("write", file.path(), e);
        } catch (RuntimeException | Error e) {
            removeRecord(file, before);
            throw e;
        }
    }

    /**
     * Removes a record that could not be written or synced and so was never acknowledged. Otherwise acknowledged
     * records could follow it.
     */
    private void removeRecord(DeltaLogFile file, long before) {
        try {
            file.cut(before);
        } catch (IOException e) {
            broken = true;
        }
    }

    static MorphogenException damaged(Path file, long at) {
        return damaged(file + " is damaged at byte " + at + ", before deltas that were acknowledged");
    }

    /** Creates the exception for a delta log that lacks something which was acknowledged. */
    static MorphogenException damaged(String what) {
        return FailureReason.STORAGE_FAILED
                .because(what + ". Check the disk. The node copies its rows from another replica; if there is none,"
                        + " 'morphogen admin status' explains how to recover.")
                .with(DAMAGED, "true");
    }

    @Override
    public synchronized void close() {
        broken = true;
        DeltaLogFile file = newest;
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                throw StorageFailures.failed("close", file.path(), e);
            }
        }
    }
}
