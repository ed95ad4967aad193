package org.morphogen.node.epoch;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaHeader;
import org.morphogen.epoch.DeltaPieceDigest;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.protocol.v1.DeltaLogRecord;
import org.morphogen.server.disk.DurableFile;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;

/**
 * The deltas of one generation on disk, in the order in which they came, and the rewinds to earlier epochs. Each is
 * synced before {@link #append} or {@link #rewind} returns. The files are {@code deltas-0000000001.log} and so on; the
 * oldest are deleted when no chunk needs them any more. The log starts at the snapshot's epoch, or at the one given to
 * {@link #replace}. It keeps some 200 bytes per delta in memory, and the code hashes that the delta adds. Thread-safe.
 *
 * <p>A crash may leave an incomplete record at the log's end, which was never acknowledged: opening the log removes it.
 * Damage anywhere else is an error and never skipped.
 */
final class DeltaLog implements AutoCloseable {
    /** Marks the exception for a delta log that can be read but is damaged, so that a retry is useless. */
    static final String DAMAGED = "damagedLog";

    private static final Pattern NAME = Pattern.compile("deltas-(\\d{10})\\.log");

    private final Path folder;
    private final long fileBytes;
    private final CrashPointListener watch;
    private final Deque<DeltaLogFile> files = new ArrayDeque<>();
    /** The position of each delta in the log, by the digest of the epoch that the delta leads to. */
    private final Map<Bytes32, DeltaLogEntry> entries = new HashMap<>();

    /**
     * For each chunk, the last epoch whose delta changed the chunk but is stored without the chunk's part. Such deltas
     * came before the chunk was assigned to this node.
     */
    private final Map<ChunkId, Long> lastWithoutPiece = new HashMap<>();

    private Optional<Epoch> beginning = Optional.empty();
    private Optional<Bytes32> tip = Optional.empty();
    private long nextNumber = 1;
    private boolean broken;

    private DeltaLog(Path folder, long fileBytes, CrashPointListener watch) {
        this.folder = folder;
        this.fileBytes = fileBytes;
        this.watch = watch;
    }

    /**
     * Opens the delta log in an existing folder. Fails with STORAGE_FAILED if the log is damaged or cannot be read.
     *
     * @param fileBytes size at which the log continues in a new file
     */
    static DeltaLog open(Path folder, long fileBytes, CrashPointListener watch) {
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
        try {
            for (Path old : filesIn(folder)) {
                DurableFile.delete(old);
                watch.reached(CrashPointListener.Step.LOG_SHORTENED);
            }
            try (DeltaLogFile file = DeltaLogFile.open(folder.resolve(name(1)))) {
                file.append(DeltaLogRecord.newBuilder()
                        .setBeginAt(DeltaCodec.write(beginning))
                        .build()
                        .toByteArray());
                file.sync();
            }
            DurableFile.syncFolderOf(folder.resolve(name(1)));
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
        return files.stream().mapToLong(DeltaLogFile::size).sum();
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
        List<DeltaLogEntry> newestFirst = new ArrayList<>();
        Optional<DeltaLogEntry> entry = tip.map(entries::get);
        while (entry.isPresent()) {
            newestFirst.add(entry.get());
            entry = Optional.ofNullable(entries.get(entry.get().parentDigest()));
        }
        return newestFirst.reversed();
    }

    /** Reads a delta from the log. Any thread may call this while the entry is in the log. */
    Delta read(DeltaLogEntry entry, Manifest manifest) {
        try {
            DeltaLogRecord record = DeltaLogFile.read(entry.file().path(), entry.at())
                    .map(DeltaLog::parse)
                    .filter(DeltaLogRecord::hasDelta)
                    .orElseThrow(() -> damaged(entry.file(), entry.at()));
            return DeltaCodec.read(record.getDelta(), manifest);
        } catch (IllegalArgumentException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(entry.file().path() + " is damaged: " + e.getMessage() + ".")
                    .causedBy(e);
        } catch (IOException e) {
            throw StorageFailures.failed("read", entry.file().path(), e);
        }
    }

    /**
     * Appends a delta to the log. The delta survives a crash once this method returns. Fails with STORAGE_FAILED, and
     * then leaves the log unchanged.
     */
    synchronized void append(Delta delta) {
        DeltaLogRecord record =
                DeltaLogRecord.newBuilder().setDelta(DeltaCodec.write(delta)).build();
        DeltaLogFile file = fileWithRoom();
        long at = write(file, record);
        DeltaLogEntry entry = DeltaLogEntry.of(delta.header(), file, at);
        recordMissingPieces(delta.header(), delta.pieces().keySet());
        entries.put(entry.epoch().digest(), entry);
        tip = Optional.of(entry.epoch().digest());
    }

    private void recordMissingPieces(DeltaHeader header, Set<ChunkId> present) {
        for (DeltaPieceDigest changed : header.pieces()) {
            if (!present.contains(changed.chunk())) {
                lastWithoutPiece.merge(changed.chunk(), header.number(), Math::max);
            }
        }
    }

    /**
     * Records that a reorganisation has undone all epochs after {@code to}. The record survives a crash once this
     * method returns.
     */
    synchronized void rewind(Bytes32 to) {
        write(
                fileWithRoom(),
                DeltaLogRecord.newBuilder().setRewindTo(DeltaCodec.bytes(to)).build());
        tip = Optional.of(to);
    }

    /**
     * Deletes the log's oldest files whose deltas all lead to epochs before {@code epoch}. The delta that leads to
     * {@code epoch} itself stays, since it contains that epoch's block.
     */
    synchronized void forgetBefore(long epoch) {
        while (files.size() > 1) {
            DeltaLogFile oldest = files.getFirst();
            boolean needed = entries.values().stream()
                    .anyMatch(entry -> entry.file() == oldest && entry.epoch().number() >= epoch);
            if (needed || beginning.filter(at -> at.number() >= epoch).isPresent()) {
                return;
            }
            try {
                // Deletes the file before the log forgets it: if the deletion fails, the later files must stay too.
                DurableFile.delete(oldest.path());
                files.removeFirst();
                beginning = Optional.empty();
                entries.values().removeIf(entry -> entry.file() == oldest);
                oldest.close();
            } catch (IOException e) {
                throw StorageFailures.failed("remove", oldest.path(), e);
            }
            watch.reached(CrashPointListener.Step.LOG_SHORTENED);
        }
    }

    private void openFiles() throws IOException {
        List<Path> found = filesIn(folder);
        for (Path path : found) {
            long number = number(path);
            if (!files.isEmpty() && number != nextNumber) {
                throw damaged("File " + name(nextNumber) + " of the delta log in " + folder + " is missing");
            }
            nextNumber = number + 1;
            files.add(DeltaLogFile.open(path));
            index(files.getLast(), path.equals(found.getLast()));
        }
    }

    /** Returns the delta log's files, oldest first. */
    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(path ->
                            NAME.matcher(String.valueOf(path.getFileName())).matches())
                    .sorted()
                    .toList();
        }
    }

    private void index(DeltaLogFile file, boolean last) throws IOException {
        long at = DeltaLogFile.firstRecord();
        for (Optional<DeltaLogFile.Found> found = file.read(at); found.isPresent(); found = file.read(at)) {
            index(file, at, parse(found.get()));
            at = found.get().next();
        }
        if (at < file.size()) {
            if (!last || file.hasRecordAfter(at)) {
                throw damaged(file, at);
            }
            file.cut(at);
        }
    }

    private void index(DeltaLogFile file, long at, DeltaLogRecord record) {
        try {
            if (record.hasDelta()) {
                DeltaHeader header = DeltaCodec.read(record.getDelta().getHeader());
                DeltaLogEntry entry = DeltaLogEntry.of(header, file, at);
                recordMissingPieces(header, DeltaCodec.chunks(record.getDelta()));
                entries.put(entry.epoch().digest(), entry);
                tip = Optional.of(entry.epoch().digest());
            } else if (record.hasBeginAt()) {
                beginning = Optional.of(DeltaCodec.read(record.getBeginAt()));
                tip = beginning.map(Epoch::digest);
            } else {
                tip = Optional.of(DeltaCodec.bytes32("rewind_to", record.getRewindTo()));
            }
        } catch (IllegalArgumentException e) {
            throw damaged(file, at);
        }
    }

    private static DeltaLogRecord parse(DeltaLogFile.Found found) {
        try {
            return DeltaLogRecord.parseFrom(found.body());
        } catch (InvalidProtocolBufferException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("A record of the delta log is not one of this version.")
                    .causedBy(e);
        }
    }

    private DeltaLogFile fileWithRoom() {
        if (broken) {
            throw FailureReason.STORAGE_FAILED.because(
                    "The delta log in " + folder + " could not be written. Fix the disk and restart the node.");
        }
        try {
            if (files.isEmpty() || files.getLast().size() >= fileBytes) {
                files.add(newFile());
                watch.reached(CrashPointListener.Step.LOG_ROLLED);
            }
            return files.getLast();
        } catch (IOException e) {
            throw StorageFailures.failed("write the delta log in", folder, e);
        }
    }

    private DeltaLogFile newFile() throws IOException {
        Path path = folder.resolve(name(nextNumber));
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

    private static long number(Path path) {
        var matcher = NAME.matcher(String.valueOf(path.getFileName()));
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a log file's name");
        }
        return Long.parseLong(matcher.group(1));
    }

    private static String name(long number) {
        return String.format(Locale.ROOT, "deltas-%010d.log", number);
    }

    private static MorphogenException damaged(DeltaLogFile file, long at) {
        return damaged(file.path() + " is damaged at byte " + at + ", before deltas that were acknowledged");
    }

    /** Creates the exception for a delta log that lacks something which was acknowledged. */
    static MorphogenException damaged(String what) {
        return FailureReason.STORAGE_FAILED
                .because(what
                        + ". Check the disk. The node copies its rows from another replica; if there is none, publish"
                        + " the snapshot again with 'morphogen admin publish --again'.")
                .with(DAMAGED, "true");
    }

    @Override
    public synchronized void close() {
        broken = true;
        for (DeltaLogFile file : files) {
            try {
                file.close();
            } catch (IOException e) {
                throw StorageFailures.failed("close", file.path(), e);
            }
        }
    }
}
