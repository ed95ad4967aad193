package org.morphogen.coordinator.following.archive;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.coordinator.feed.recording.RecordedFile;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What blocks changed, as far as this coordinator has kept it: the last few in memory, all in the files of a folder.
 * Files of {@code morphogen record} that somebody puts there ({@code *.jsonl}) are read too, and never changed or
 * deleted. Thread-safe.
 */
public final class BlockArchive implements BlockSource {
    private static final Logger LOG = LoggerFactory.getLogger(BlockArchive.class);

    /** Most blocks in memory, some megabytes. */
    private static final int MAX_SHARED = 4;

    private final Path folder;
    private final ArchiveFolder files;
    private volatile boolean backfillFails;
    private final RepairedBlocks repaired;
    private final Map<Path, RecordedFile> given = new ConcurrentHashMap<>();
    private final Deque<BlockChanges> shared = new ArrayDeque<>();

    /** Opens the archive in this folder, which it creates if necessary; fails with STORAGE_FAILED. */
    public BlockArchive(Path folder) {
        this.folder = folder;
        this.files = onDisk(() -> ArchiveFolder.open(folder));
        this.repaired = new RepairedBlocks(folder.resolve("repaired"));
    }

    private interface DiskCall<T> {
        T make() throws IOException;
    }

    /** Keeps a block in memory for a while, so that nobody in this process asks an execution client for it again. */
    public void share(BlockChanges block) {
        synchronized (shared) {
            shared.addFirst(block);
            if (shared.size() > MAX_SHARED) {
                shared.removeLast();
            }
        }
    }

    @Override
    public Optional<BlockChanges> after(BlockInfo parent) {
        return shared(parent)
                .or(() -> onDisk(() -> files.after(parent)).map(CompressedBlock::changes))
                .or(() -> onDisk(() -> recorded(parent)))
                .map(this::orRepaired);
    }

    /** Gives out these changes from now on, wherever others of the same block are found. Fails with STORAGE_FAILED. */
    public void replace(BlockChanges right) {
        try {
            repaired.add(right);
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("The repaired block " + right.block().number() + " cannot be stored in " + folder + ".")
                    .causedBy(e);
        }
    }

    /** Returns the changes that have replaced these, or else these. */
    public BlockChanges orRepaired(BlockChanges found) {
        return onDisk(() -> repaired.find(found.block()))
                .map(CompressedBlock::changes)
                .orElse(found);
    }

    /** Returns the same as {@link #after}, packed. */
    Optional<CompressedBlock> packedAfter(BlockInfo parent) {
        return onDisk(() -> files.after(parent))
                .or(() ->
                        shared(parent).or(() -> onDisk(() -> recorded(parent))).map(CompressedBlock::of))
                .map(found ->
                        onDisk(() -> repaired.find(found.header().block())).orElse(found));
    }

    private Optional<BlockChanges> shared(BlockInfo parent) {
        synchronized (shared) {
            return shared.stream().filter(block -> block.isChildOf(parent)).findFirst();
        }
    }

    private Optional<BlockChanges> recorded(BlockInfo parent) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.jsonl")) {
            for (Path path : found) {
                Optional<BlockChanges> block =
                        given.computeIfAbsent(path, RecordedFile::new).after(parent);
                if (block.isPresent()) {
                    return block;
                }
            }
            return Optional.empty();
        }
    }

    /** Returns the newest blocks on the disk, oldest first, as many as a reorganisation can replace; may be none. */
    List<BlockInfo> chain() {
        return onDisk(files::chain);
    }

    /** Lets the archive go on at another block than the one after its newest. */
    void leaveGap() {
        files.leaveGap();
    }

    /** Adds the next block of the chain, or one that replaces another. Returns when it is on the disk. */
    void add(BlockChanges block) throws IOException {
        files.add(CompressedBlock.of(block));
    }

    /** Keeps a block that the archiver could not get. A failure leaves the gap, and must not stop the party from catching up. */
    public void backfill(BlockChanges confirmed) {
        try {
            files.backfill(CompressedBlock.of(confirmed));
            backfillFails = false;
        } catch (IOException e) {
            if (!backfillFails) {
                LOG.warn(
                        "Cannot fill the archive's gap at block {}: {}",
                        confirmed.block().number(),
                        e.toString());
            }
            backfillFails = true;
        }
    }

    /** Deletes files of blocks that were all added before this time. Blocks after {@code upTo} stay, since the clock may be wrong. */
    void deleteBefore(Instant time, long upTo) throws IOException {
        files.deleteBefore(time, upTo);
        repaired.deleteBefore(files.oldest().orElse(0), time);
        // A recording that the operator has deleted takes its disk space for as long as it is open.
        given.forEach((path, recording) -> {
            if (Files.notExists(path) && given.remove(path, recording)) {
                recording.release();
            }
        });
    }

    /** Returns the first block from which the archive leads to its newest without a gap; empty if it has none. */
    public OptionalLong oldest() {
        return files.oldest();
    }

    /** Returns the newest block on the disk; empty if there is none. */
    public OptionalLong newest() {
        return files.newest();
    }

    private <T> T onDisk(DiskCall<T> call) {
        try {
            return call.make();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private MorphogenException failure(IOException e) {
        return FailureReason.STORAGE_FAILED
                .because("The archive of blocks in " + folder + " cannot be read.")
                .causedBy(e);
    }
}
