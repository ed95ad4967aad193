package org.morphogen.runtime.disk;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.stream.Stream;

/** Writes and removes files so that after a crash each is either complete or unchanged. Thread-safe. */
public final class DurableFile {
    private static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");
    private static final int RENAME_RETRIES = 20;
    private static final Duration RENAME_PAUSE = Duration.ofMillis(50);

    private DurableFile() {}

    /**
     * Replaces the content of {@code file} with {@code bytes}. Once this method returns, the new content survives a
     * crash; if the process crashes earlier, the file has its old or its new content. Only one call runs at a time,
     * since two writers of one file would share its temporary file.
     */
    public static synchronized void write(Path file, byte[] bytes) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.write(temporary, bytes);
        commit(temporary, file);
    }

    /** Replaces a file atomically by one that only this user can read. */
    public static Path writePrivate(Path file, String text) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        Files.createFile(temporary, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        commit(Files.writeString(temporary, text), file);
        return file;
    }

    /** Copies a file of any size with the guarantees of {@link #write}. Only one caller may write the same target. */
    public static void copy(Path source, Path target) throws IOException {
        Path temporary = target.resolveSibling(target.getFileName() + ".part");
        Files.copy(source, temporary, StandardCopyOption.REPLACE_EXISTING);
        commit(temporary, target);
    }

    /** Syncs a file that has been written, and then gives it its final name. */
    public static void commit(Path written, Path target) throws IOException {
        // Windows syncs only what is open for writing. Elsewhere the file may be read-only.
        sync(written, IS_WINDOWS ? StandardOpenOption.WRITE : StandardOpenOption.READ);
        move(written, target);
    }

    /** Renames a file or folder so that its new name survives a crash. Its content must be synced already. */
    public static void move(Path from, Path to) throws IOException {
        moveUnsynced(from, to);
        syncFolderOf(to);
    }

    /** Renames atomically without waiting for the disk, for what may be lost in a crash. */
    public static void moveUnsynced(Path from, Path to) throws IOException {
        // On Windows, a rename fails while a virus scanner has either file open.
        for (int left = IS_WINDOWS ? RENAME_RETRIES : 0; ; left--) {
            try {
                Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (FileSystemException e) {
                if (left == 0 || e instanceof NoSuchFileException) {
                    throw e;
                }
                Uninterruptibles.sleepUninterruptibly(RENAME_PAUSE);
            }
        }
    }

    /** Renames a folder so that it survives a crash with all names below it. Its files must be synced already. */
    public static void moveTree(Path from, Path to) throws IOException {
        try (Stream<Path> inside = Files.walk(from)) {
            for (Path folder : inside.filter(Files::isDirectory).toList()) {
                syncFolder(folder);
            }
        }
        move(from, to);
    }

    /** Deletes a file if it exists. Once this method returns, a crash cannot bring the file back. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncFolderOf(file);
        }
    }

    /** Creates the folder and all missing parents, so that they survive a crash. */
    public static void createFolders(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        Path parent = folder.getParent();
        if (parent != null) {
            createFolders(parent);
        }
        Files.createDirectories(folder);
        syncFolderOf(folder);
    }

    /** Syncs the folder that contains {@code file}, so that the file's new name, or its deletion, survives a crash. */
    public static void syncFolderOf(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            syncFolder(folder);
        }
    }

    /** Windows cannot open a folder. NTFS journals its names. */
    private static void syncFolder(Path folder) throws IOException {
        if (!IS_WINDOWS) {
            sync(folder, StandardOpenOption.READ);
        }
    }

    private static void sync(Path path, StandardOpenOption access) throws IOException {
        try (FileChannel channel = FileChannel.open(path, access)) {
            channel.force(true);
        }
    }
}
