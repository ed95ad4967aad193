package org.morphogen.node.disk;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.SpareCopy;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;

/**
 * The folder of one generation. It has {@code held.json}, which lists the chunks assigned to this node;
 * {@code manifest.json}; and the chunk files, under their names in the manifest, with {@code .part} appended while they
 * are being downloaded.
 *
 * @param guard fails if the path no longer leads to the disk that this process has locked
 */
public record GenerationFolder(Path path, Runnable guard) {
    private static final String CHECKPOINT = ".checkpoint";
    private static final String UNFINISHED = ".tmp";
    private static final String PART = ".part";

    public GenerationFolder(Path path) {
        this(path, () -> {});
    }

    @Override
    public Path path() {
        guard.run();
        return path;
    }

    /**
     * Returns the file that says which chunks of this generation are assigned to the node. Without this file the rest
     * of the folder is ignored.
     */
    public Path assignmentFile() {
        return path().resolve("held.json");
    }

    /** Returns the file with the generation's routing table, which a node that restarts without a leader needs. */
    public Path routesFile() {
        return path().resolve("routes.gz");
    }

    /** Returns the file with the generation's status at the time when it was set aside. */
    public Path statusFile() {
        return path().resolve("status.pb");
    }

    /** Deletes the {@link #statusFile}, if there is one. */
    public void removeStatus() {
        delete(statusFile());
    }

    /** Returns the file with the manifest of the generation's snapshot. */
    public Path manifestFile() {
        return path().resolve(Manifest.FILE);
    }

    /**
     * Returns the file of a chunk as it is in the snapshot. Its checksum was verified before the file got this name.
     */
    public Path chunkFile(ChunkId chunk) {
        return path().resolve(chunk.fileName());
    }

    /**
     * Returns the file of a chunk at a later epoch than the snapshot's. If it exists, it is used instead of
     * {@link #chunkFile}.
     */
    public Path checkpointFile(ChunkId chunk) {
        return path().resolve(chunk.fileName() + CHECKPOINT);
    }

    /** Returns the temporary name that a chunk's {@link #checkpointFile} has until it is completely written. */
    public static Path unfinished(Path checkpointFile) {
        return checkpointFile.resolveSibling(checkpointFile.getFileName() + UNFINISHED);
    }

    /** Returns all files of chunks that are at a later epoch than the snapshot's. */
    public List<Path> checkpointFiles() {
        return chunkFiles().stream()
                .filter(file -> file.toString().endsWith(CHECKPOINT))
                .toList();
    }

    /** Returns the file that receives a chunk's bytes while the chunk is being downloaded. */
    public Path partFile(ChunkId chunk) {
        return path().resolve(chunk.fileName() + PART);
    }

    /** Creates the generation's folder if it does not exist. */
    public void create() {
        try {
            DurableFile.createFolders(path());
        } catch (IOException e) {
            throw StorageFailures.failed("create", path, e);
        }
    }

    /**
     * Deletes the files of all chunks but {@code wanted}, and unfinished files that a crash left behind.
     *
     * @param inMemory chunks that may be being written to disk now, so that their unfinished files stay
     */
    public void keepOnly(Collection<ChunkId> wanted, Collection<ChunkId> inMemory) {
        Set<Path> kept = new HashSet<>();
        for (ChunkId chunk : wanted) {
            kept.add(chunkFile(chunk));
            kept.add(partFile(chunk));
            kept.add(checkpointFile(chunk));
        }
        inMemory.forEach(chunk -> kept.add(unfinished(checkpointFile(chunk))));
        for (Path file : chunkFiles()) {
            if (!kept.contains(file)) {
                delete(file);
            }
        }
    }

    /**
     * Moves the whole folder to {@code target}, and deletes what is there. Does nothing if this folder does not exist.
     */
    public void moveTo(GenerationFolder target) {
        if (!Files.isDirectory(path())) {
            return;
        }
        target.remove();
        try {
            DurableFile.createFolders(Objects.requireNonNull(target.path().getParent()));
            DurableFile.move(path(), target.path);
            DurableFile.syncFolderOf(path);
        } catch (IOException e) {
            throw StorageFailures.failed("move", path, e);
        }
    }

    /** Takes some chunks from another folder, as far as it has them as they are in the snapshot, whole or in parts. */
    public void takeFrom(GenerationFolder other, Collection<ChunkId> chunks) {
        for (ChunkId chunk : chunks) {
            take(other.chunkFile(chunk), chunkFile(chunk));
            take(other.partFile(chunk), partFile(chunk));
        }
    }

    private static void take(Path from, Path to) {
        if (Files.exists(from)) {
            try {
                DurableFile.createFolders(Objects.requireNonNull(to.getParent()));
                DurableFile.move(from, to);
            } catch (IOException e) {
                throw StorageFailures.failed("move", from, e);
            }
        }
    }

    /**
     * Deletes the whole folder of the generation. The list of assigned chunks goes first, so that after a crash the
     * remaining files are ignored.
     */
    public void remove() {
        if (!Files.isDirectory(path())) {
            return;
        }
        delete(SpareCopy.copyOf(assignmentFile()));
        delete(assignmentFile());
        try {
            WorkFolder.remove(path);
        } catch (IOException e) {
            throw StorageFailures.failed("delete", path, e);
        }
    }

    /** Returns how much disk space whole chunks take. */
    public long chunkBytes() {
        long bytes = 0;
        for (Path file : chunkFiles()) {
            // A chunk that is being downloaded has gaps, which take no space.
            bytes += file.toString().endsWith(PART) ? 0 : file.toFile().length();
        }
        return bytes;
    }

    private List<Path> chunkFiles() {
        if (!Files.isDirectory(path())) {
            return List.of();
        }
        List<Path> files = new ArrayList<>();
        try {
            Files.walkFileTree(path, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile() && !path.equals(file.getParent())) {
                        files.add(file);
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failed) throws IOException {
                    // Ignores files that disappear while the folder is listed.
                    if (failed instanceof NoSuchFileException) {
                        return FileVisitResult.CONTINUE;
                    }
                    throw failed;
                }
            });
        } catch (IOException e) {
            throw StorageFailures.failed("list", path, e);
        }
        return files;
    }

    private static void delete(Path file) {
        try {
            DurableFile.delete(file);
        } catch (IOException e) {
            throw StorageFailures.failed("remove", file, e);
        }
    }
}
