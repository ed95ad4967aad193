package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.epoch.Overflow;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.runtime.disk.DurableFile;

/**
 * The overflow of one epoch on disk, because a shortened delta log no longer says how it came about. The file has the
 * list's bytes and nothing else: whoever needs the list knows its SHA-256.
 */
final class OverflowFile {
    private OverflowFile() {}

    private static Path in(Path folder) {
        return folder.resolve("overflow.list");
    }

    static boolean isIn(Path folder) {
        return Files.exists(in(folder));
    }

    static void deleteIn(Path folder) {
        try {
            DurableFile.delete(in(folder));
        } catch (IOException e) {
            throw StorageFailures.failed("remove", in(folder), e);
        }
    }

    /** Reads the list; empty if there is none, or if the file is damaged. Fails with STORAGE_FAILED. */
    static Optional<Overflow> read(Path folder) {
        try {
            return Optional.of(Overflow.decode(Files.readAllBytes(in(folder))));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw StorageFailures.failed("read", in(folder), e);
        }
    }

    /** Writes the list. It survives a crash once this method returns; until then an older one does. */
    static void write(Path folder, Overflow overflow) {
        try {
            DurableFile.write(in(folder), overflow.encode());
        } catch (IOException e) {
            throw StorageFailures.failed("write", in(folder), e);
        }
    }
}
