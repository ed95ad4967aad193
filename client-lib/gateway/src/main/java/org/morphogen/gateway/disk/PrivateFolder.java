package org.morphogen.gateway.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.morphogen.server.disk.DurableFile;

/** Makes folders that only their owner can open: even the names of their files tell what the user has done. */
public final class PrivateFolder {
    private PrivateFolder() {}

    /** Creates the folder, or closes one that is there to others. */
    public static Path create(Path folder) throws IOException {
        Files.createDirectories(folder);
        if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
        }
        return folder;
    }

    /** Writes a file in such a folder, whole or not at all, for its owner alone. */
    public static void write(Path file, byte[] bytes) throws IOException {
        Path written = Files.createTempFile(create(file.toAbsolutePath().resolveSibling("")), "new", ".tmp");
        try {
            DurableFile.commit(Files.write(written, bytes), file);
        } finally {
            Files.deleteIfExists(written);
        }
    }
}
