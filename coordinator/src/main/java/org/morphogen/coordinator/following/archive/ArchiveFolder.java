package org.morphogen.coordinator.following.archive;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.recording.ArchivedHeader;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * A folder with files of {@value #FILE_BLOCKS} packed blocks, each named by its first. One whose number is not a
 * multiple of that begins after a gap, unless that has been backfilled. Thread-safe.
 */
final class ArchiveFolder {
    static final int FILE_BLOCKS = 1000;

    private static final Pattern NAME = Pattern.compile("blocks-(\\d{9,18})\\.jsonl\\.gz");

    private final Path folder;
    private final NavigableMap<Long, ArchiveFile> files = new ConcurrentSkipListMap<>();

    /** The files that began after a gap, and whose predecessors now reach them. */
    private final Set<Long> reached = ConcurrentHashMap.newKeySet();

    private volatile OptionalLong newest = OptionalLong.empty();
    private boolean afterGap;
    private long lastBackfilled;

    private ArchiveFolder(Path folder) {
        this.folder = folder;
    }

    /** Opens a folder, which it creates if necessary, and removes what a crash has left of a block. */
    static ArchiveFolder open(Path folder) throws IOException {
        ArchiveFolder opened = new ArchiveFolder(folder);
        Files.createDirectories(folder);
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder)) {
            for (Path path : found) {
                Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
                if (name.matches()) {
                    opened.files.put(Long.parseLong(name.group(1)), new ArchiveFile(path));
                }
            }
        }
        for (ArchiveFile file : opened.newestFiles()) {
            file.repair();
        }
        for (long first : opened.files.keySet()) {
            opened.noteIfReached(first);
        }
        List<BlockInfo> chain = opened.chain();
        opened.newest = chain.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(chain.getLast().number());
        return opened;
    }

    /**
     * Returns the newest blocks of the chain, oldest first, as many as a reorganisation can replace; none if the folder
     * is empty.
     */
    List<BlockInfo> chain() throws IOException {
        Map<Bytes32, ArchivedHeader> headers = new HashMap<>();
        @Nullable ArchivedHeader last = null;
        for (ArchiveFile file : newestFiles()) {
            for (ArchivedHeader header : file.headers()) {
                headers.put(header.block().hash(), header);
                last = header;
            }
        }
        List<BlockInfo> chain = new ArrayList<>();
        while (last != null && chain.size() < BlockRecorder.WINDOW) {
            chain.addFirst(last.block());
            last = headers.get(last.parentHash());
        }
        return chain;
    }

    /** Returns the last two files, in their order. No reorganisation reaches further back. */
    private List<ArchiveFile> newestFiles() {
        return files.descendingMap().values().stream().limit(2).toList().reversed();
    }

    /** Lets the next block that is added begin a new file, because blocks before it are missing. */
    synchronized void leaveGap() {
        afterGap = true;
    }

    /** Adds the next block of the chain, or one that replaces another. Returns when it is on the disk. */
    synchronized void add(CompressedBlock block) throws IOException {
        long number = block.header().block().number();
        // A backfill may have been quicker. After a reorg, the block is written again, so that the last one is the
        // newest.
        if (number > lastBackfilled || !has(block.header())) {
            write(block, afterGap);
            newest = OptionalLong.of(number);
        }
        afterGap = false;
    }

    /** Adds a block of the chain that the folder may lack, wherever it belongs. */
    synchronized void backfill(CompressedBlock block) throws IOException {
        long number = block.header().block().number();
        Map.@Nullable Entry<Long, ArchiveFile> file = files.floorEntry(number);
        if (lastBackfilled == 0 && file != null) {
            // Opening repairs only the newest files, and a crash may have interrupted a backfill of this one.
            file.getValue().repair();
        }
        boolean followsGap = !has(number - 1);
        // A file after a gap must not look like one without.
        if (!has(block.header()) && !(followsGap && number % FILE_BLOCKS == 0)) {
            write(block, followsGap);
            lastBackfilled = Math.max(lastBackfilled, number);
            newest = OptionalLong.of(Math.max(number, newest.orElse(0)));
        }
    }

    private void write(CompressedBlock block, boolean followsGap) throws IOException {
        long number = block.header().block().number();
        long first = Optional.ofNullable(files.floorKey(number))
                .filter(before -> !followsGap && before / FILE_BLOCKS == number / FILE_BLOCKS)
                .orElse(number);
        ArchiveFile file = new ArchiveFile(folder.resolve("blocks-%09d.jsonl.gz".formatted(first)));
        file.add(block);
        files.put(first, file);
        noteIfReached(number);
        noteIfReached(number + 1);
    }

    private void noteIfReached(long first) throws IOException {
        if (first % FILE_BLOCKS != 0 && files.containsKey(first) && has(first - 1)) {
            reached.add(first);
        }
    }

    private boolean has(long number) throws IOException {
        return lastAt(number).isPresent();
    }

    private boolean has(ArchivedHeader header) throws IOException {
        return lastAt(header.block().number()).equals(Optional.of(header.block()));
    }

    private Optional<BlockInfo> lastAt(long number) throws IOException {
        Map.@Nullable Entry<Long, ArchiveFile> file = files.floorEntry(number);
        return file == null
                ? Optional.empty()
                : file.getValue().headers().reversed().stream()
                        .map(ArchivedHeader::block)
                        .filter(block -> block.number() == number)
                        .findFirst();
    }

    /** Returns the last block that was added after this one; empty if there is none. */
    Optional<CompressedBlock> after(BlockInfo parent) throws IOException {
        Map.@Nullable Entry<Long, ArchiveFile> file = files.floorEntry(parent.number() + 1);
        return file == null || parent.number() >= newest.orElse(0)
                ? Optional.empty()
                : file.getValue().childOf(parent.hash());
    }

    /** Deletes the files whose last block was written before this time and is at most {@code upTo}, but never the newest file. */
    synchronized void deleteBefore(Instant time, long upTo) throws IOException {
        for (Map.Entry<Long, ArchiveFile> file :
                files.descendingMap().entrySet().stream().skip(1).toList()) {
            long last = (file.getKey() / FILE_BLOCKS + 1) * FILE_BLOCKS - 1;
            if (last <= upTo && file.getValue().lastWritten().isBefore(time)) {
                reached.remove(file.getKey());
                files.remove(file.getKey());
                file.getValue().delete();
            }
        }
    }

    /** Returns the first block from which the files lead to the newest without a gap; empty if there are none. */
    OptionalLong oldest() {
        long first = -1;
        for (long file : files.descendingKeySet()) {
            if (first >= 0 && !((first % FILE_BLOCKS == 0 || reached.contains(first)) && first - file <= FILE_BLOCKS)) {
                break;
            }
            first = file;
        }
        return first < 0 ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /** Returns the newest block; empty if there is none. */
    OptionalLong newest() {
        return newest;
    }
}
