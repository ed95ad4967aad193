package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.morphogen.protocol.v1.DeltaLogRecord;
import org.morphogen.snapshot.ChunkId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of the delta log with its index, which is on the heap while the file grows, and on disk afterwards. A missing
 * or damaged index is rebuilt. Keeps no file open. Thread-safe.
 */
final class IndexedLogFile {
    private static final Logger LOG = LoggerFactory.getLogger(IndexedLogFile.class);

    private final Path path;
    private final long start;
    private final UnaryOperator<ChunkId> intern;
    /** Empty once the index is stored. */
    private LogIndex index = new LogIndex();

    private Optional<LogIndexFile> stored = Optional.empty();
    private long size = DeltaLogFile.firstRecord();

    /** Describes a file without records; {@code start} is its position in the whole log. */
    IndexedLogFile(Path path, long start, UnaryOperator<ChunkId> intern) {
        this.path = path;
        this.start = start;
        this.intern = intern;
    }

    /** Reads the index of a file that others follow. Fails with STORAGE_FAILED if it finds the file damaged. */
    synchronized LogIndex.Summary loadFinished() throws IOException {
        size = Files.size(path);
        Optional<LogIndexFile.Opened> opened = LogIndexFile.open(path, intern);
        stored = opened.map(LogIndexFile.Opened::file);
        return opened.isPresent() ? opened.get().summary() : rebuild().summary();
    }

    /** Reads the log's newest file, and removes an incomplete record at its end. */
    synchronized LogIndex.Summary loadNewest(DeltaLogFile file) throws IOException {
        index = LogIndex.scan(file);
        size = index.end();
        if (size < file.size()) {
            if (file.hasRecordAfter(size)) {
                throw DeltaLog.damaged(path, size);
            }
            file.cut(size);
        }
        return index.summary();
    }

    private LogIndex rebuild() throws IOException {
        // Opening would create a file that has been deleted.
        if (Files.notExists(path)) {
            throw DeltaLog.damaged(path + " is missing");
        }
        try (DeltaLogFile file = DeltaLogFile.open(path)) {
            LogIndex scanned = LogIndex.scan(file);
            if (scanned.end() != size) {
                throw DeltaLog.damaged(path, scanned.end());
            }
            index = scanned;
            finish();
            return scanned;
        } catch (DeltaLogFile.NoDeltaLog e) {
            throw DeltaLog.damaged(path, 0).causedBy(e);
        }
    }

    /** Indexes a record that was appended, and ends before position {@code next}. */
    synchronized LogIndex.Summary add(DeltaLogRecord record, long next) {
        size = next;
        return index.add(record, next);
    }

    /** Moves the index to disk, since no more records follow. On a full disk it stays on the heap. */
    synchronized void finish() {
        try {
            stored = Optional.of(LogIndexFile.write(path, index, intern));
            index = new LogIndex();
        } catch (IOException e) {
            stored = Optional.empty();
            LOG.warn("Cannot write the index of {}, so the next start will be slower: {}", path, e.toString());
        }
    }

    /** Returns where a chunk's pieces are in the file, ascending, with those of undone epochs. */
    synchronized List<FileRange> pieces(ChunkId chunk) throws IOException {
        Optional<List<FileRange>> found = stored.flatMap(file -> file.pieces(chunk));
        if (found.isPresent()) {
            return found.get();
        }
        LogIndex whole = stored.isPresent() ? rebuild() : index;
        return List.copyOf(whole.pieces().getOrDefault(chunk, List.of()));
    }

    Path path() {
        return path;
    }

    long start() {
        return start;
    }

    synchronized long end() {
        return start + size;
    }

    /** Returns the number of records in a file that still grows. */
    synchronized int records() {
        return index.summary().steps().size();
    }

    /** Returns the size of the file and its stored index. */
    synchronized long diskBytes() {
        return size + stored.map(LogIndexFile::bytes).orElse(0L);
    }
}
