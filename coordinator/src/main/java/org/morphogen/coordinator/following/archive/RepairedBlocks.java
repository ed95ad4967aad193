package org.morphogen.coordinator.following.archive;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.BlockInfo;

/**
 * The right changes of blocks that an archive or a recording has incomplete, a file for each. They replace those without a
 * change to files that others may be writing or reading. Thread-safe.
 */
record RepairedBlocks(Path folder) {
    private static final Pattern NAME = Pattern.compile("block-(\\d{9,18})-\\p{XDigit}{64}\\.jsonl\\.gz");

    /** Returns when the block is on the disk. */
    synchronized void add(BlockChanges block) throws IOException {
        Files.createDirectories(folder);
        DurableFile.write(file(block.block()), CompressedBlock.of(block).bytes());
    }

    Optional<CompressedBlock> find(BlockInfo block) throws IOException {
        try {
            return Optional.of(CompressedBlock.parse(Files.readAllBytes(file(block))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Deletes blocks before number {@code oldest} that were repaired before this time. */
    void deleteBefore(long oldest, Instant time) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                if (name.matches()
                        && Long.parseLong(name.group(1)) < oldest
                        && Files.getLastModifiedTime(file).toInstant().isBefore(time)) {
                    Files.delete(file);
                }
            }
        }
    }

    private Path file(BlockInfo block) {
        return folder.resolve(
                "block-%09d-%s.jsonl.gz".formatted(block.number(), block.hash().hex()));
    }
}
