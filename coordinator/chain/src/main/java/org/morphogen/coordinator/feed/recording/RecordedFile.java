package org.morphogen.coordinator.feed.recording;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds single blocks in a file of recorded blocks, also while {@code morphogen record} adds to it. Needs some 100
 * bytes of heap for each block. Thread-safe.
 */
public final class RecordedFile implements BlockSource {
    private static final Logger LOG = LoggerFactory.getLogger(RecordedFile.class);

    private final Path path;
    private @Nullable RecordedBlockReader blocks;
    /** The last line with a child of each block, by the block's hash. */
    private final Map<Bytes32, Integer> lines = new HashMap<>();

    private long indexedBytes;
    private int indexedLines;

    /** Creates a source that opens the file when it is asked first. */
    public RecordedFile(Path path) {
        this.path = path;
    }

    @Override
    public synchronized Optional<BlockChanges> after(BlockInfo parent) {
        RecordedBlockReader open = upToDate();
        Integer line = lines.get(parent.hash());
        return line == null ? Optional.empty() : open.changes(line);
    }

    private RecordedBlockReader upToDate() {
        long bytes = path.toFile().length();
        RecordedBlockReader open = blocks;
        if (open != null && bytes == indexedBytes) {
            return open;
        }
        // The file may have gigabytes, and grows with each block, so only what is new is read.
        if (open == null || bytes < indexedBytes || !open.readOn()) {
            open = reopen();
        }
        for (int line = indexedLines; line < open.count(); line++) {
            index(open, line);
        }
        indexedLines = open.wholeLines();
        indexedBytes = bytes;
        return open;
    }

    /** Closes the file and frees its index, until a block is asked for again. */
    public synchronized void release() {
        RecordedBlockReader old = blocks;
        blocks = null;
        lines.clear();
        indexedLines = 0;
        if (old != null) {
            old.close();
        }
    }

    private RecordedBlockReader reopen() {
        release();
        RecordedBlockReader opened = RecordedBlockReader.open(path);
        blocks = opened;
        return opened;
    }

    /** Leaves out a line that cannot be used: the last one may not be finished yet, and others may have its block. */
    private void index(RecordedBlockReader now, int line) {
        try {
            now.header(line).ifPresent(header -> lines.put(header.parentHash(), line));
        } catch (MorphogenException e) {
            LOG.info("Skipping a line. {}", e.getMessage());
        }
    }
}
