package org.morphogen.node.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.DurableFile;

/**
 * The folder with all files of this node. Only one process uses it at a time:
 *
 * <pre>
 * lock                      locked by the process that uses the folder
 * cluster.json              the cluster that the rows belong to, with a spare copy
 * node-id                   the id with which the node started last
 * term.json                 newest term that a leader has sent, likewise
 * generations/0000000001/   a {@link GenerationFolder} for each generation
 * failed/                   the one of the last publication that failed, until the next new generation
 * rounds/                   a folder for each round
 * </pre>
 *
 * <p>Thread-safe. Closing it lets another process use the folder.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Pattern GENERATION = Pattern.compile("\\d{10,19}");

    private final Path root;
    private final FileChannel lock;
    private final Optional<Object> lockKey;
    private volatile boolean isReplaced;

    private DataDirectory(Path root, FileChannel lock) {
        this.root = root;
        this.lock = lock;
        this.lockKey = currentLockKey();
    }

    /**
     * Creates the node's data folder if necessary and locks it. Fails with STORAGE_FAILED if another process uses it.
     */
    public static DataDirectory open(Path root) {
        Path absolute = root.toAbsolutePath().normalize();
        try {
            DurableFile.createFolders(absolute.resolve("generations"));
            FileChannel channel =
                    FileChannel.open(absolute.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (tryLock(channel) == null) {
                channel.close();
                throw FailureReason.STORAGE_FAILED.because(
                        "dataDirectory: " + absolute + " is in use by another node process; give every node its own.");
            }
            return new DataDirectory(absolute, channel);
        } catch (IOException e) {
            throw StorageFailures.failed("use", absolute, e);
        }
    }

    /** Fails with STORAGE_FAILED once another node folder has taken this one's place: its rows may be the party's only ones. */
    public void requireSame() {
        if (!isSame()) {
            throw FailureReason.STORAGE_FAILED.because(fault().orElseThrow());
        }
    }

    /** Returns why the node must be restarted, if that has been noticed. Never waits for the disk. */
    public Optional<String> fault() {
        return isReplaced
                ? Optional.of(
                        root
                                + " has been replaced since the node started, as when a disk is mounted late. The node must be restarted.")
                : Optional.empty();
    }

    private boolean isSame() {
        Optional<Object> now = currentLockKey();
        if (now.isPresent() && !now.equals(lockKey)) {
            isReplaced = true;
        }
        return !isReplaced;
    }

    private Optional<Object> currentLockKey() {
        try {
            return Optional.ofNullable(Files.readAttributes(root.resolve("lock"), BasicFileAttributes.class)
                    .fileKey());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns the file with the id of the cluster that the node's rows belong to. */
    public Path clusterFile() {
        return root.resolve("cluster.json");
    }

    /**
     * Moves the folders of all generations into a new folder, after which this node holds no generation.
     *
     * @param name cluster that the generations belong to; part of the new folder's name
     */
    public Path setAside(String name) {
        Path generations = root.resolve("generations");
        try {
            Path target = unused(name);
            DurableFile.move(generations, target);
            DurableFile.createFolders(generations);
            return target;
        } catch (IOException e) {
            throw StorageFailures.failed("move", generations, e);
        }
    }

    private Path unused(String name) {
        Path target = root.resolve("left-" + name);
        for (int attempt = 2; Files.exists(target); attempt++) {
            target = root.resolve("left-" + name + "-" + attempt);
        }
        return target;
    }

    /** Returns the file with the newest term that a leader has sent to this node. */
    public Path termFile() {
        return root.resolve("term.json");
    }

    /** Returns the folder with the rounds that this node holds. */
    public Path rounds() {
        return root.resolve("rounds");
    }

    /**
     * Returns how much disk space this process can still use, with what a failed publication has left, since the next
     * generation takes its place; empty if the system does not report it.
     */
    public OptionalLong freeBytes() {
        if (!isSame()) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(Files.getFileStore(root).getUsableSpace() + failed().chunkBytes());
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns the folder of one generation, which may not exist yet. */
    public GenerationFolder generation(long generation) {
        return new GenerationFolder(
                root.resolve("generations").resolve(String.format(Locale.ROOT, "%010d", generation)),
                this::requireSame);
    }

    /** Returns the folder that a failed publication has left, for the next one to begin with; it may not exist. */
    public GenerationFolder failed() {
        return new GenerationFolder(root.resolve("failed"), this::requireSame);
    }

    /** Returns the numbers of the generations that have a folder on this node's disk, ascending. */
    public List<Long> generations() {
        Path folder = root.resolve("generations");
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .flatMap(name -> number(name).stream())
                    .sorted()
                    .toList();
        } catch (UncheckedIOException e) {
            throw StorageFailures.failed("list", folder, e);
        } catch (IOException e) {
            throw StorageFailures.failed("list", folder, e);
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw StorageFailures.failed("unlock", root, e);
        }
    }

    private static Optional<Long> number(String name) {
        try {
            return GENERATION.matcher(name).matches() ? Optional.of(Long.valueOf(name)) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /**
     * Locks the node's data folder. Returns null if another process, or another node in this process, has locked it.
     */
    private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock();
        } catch (OverlappingFileLockException e) {
            return null;
        }
    }
}
