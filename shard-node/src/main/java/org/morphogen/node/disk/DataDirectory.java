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
 * set-aside/0000000001/     one whose replacement does not serve yet, with its last status in status.pb
 * left-CLUSTER/             the generations of a cluster that the node has left, with set-aside/ among them
 * failed/                   the one of the last publication that failed, until the next new generation
 * rounds/                   a folder for each round
 * </pre>
 *
 * <p>Thread-safe. Closing it lets another process use the folder.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Pattern GENERATION = Pattern.compile("\\d{10,19}");
    private static final String SET_ASIDE = "set-aside";

    private final Path root;
    private final FileChannel lock;
    private final Gauge gauge;
    private final Optional<Object> lockKey;
    private volatile boolean isReplaced;

    /** Measures the free space of a folder's disk. */
    @FunctionalInterface
    public interface Gauge {
        long usableBytes(Path folder) throws IOException;
    }

    private DataDirectory(Path root, FileChannel lock, Gauge gauge) {
        this.gauge = gauge;
        this.root = root;
        this.lock = lock;
        this.lockKey = currentLockKey();
    }

    /**
     * Creates the node's data folder if necessary and locks it. Fails with STORAGE_FAILED if another process uses it.
     */
    public static DataDirectory open(Path root) {
        return open(root, folder -> Files.getFileStore(folder).getUsableSpace());
    }

    /** Like {@link #open(Path)}, with another measure of free space. */
    public static DataDirectory open(Path root, Gauge gauge) {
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
            return new DataDirectory(absolute, channel, gauge);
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
     * Moves the folders of all generations, held or set aside, into a new folder, after which this node has none.
     *
     * @param name cluster that the generations belong to; part of the new folder's name
     */
    public Path leave(String name) {
        Path generations = root.resolve("generations");
        try {
            // These go first, so that no crash leaves them to a node that looks free to join another cluster.
            if (Files.exists(root.resolve(SET_ASIDE))) {
                DurableFile.move(root.resolve(SET_ASIDE), unused(generations, SET_ASIDE));
            }
            Path target = unused(root, "left-" + name);
            DurableFile.move(generations, target);
            DurableFile.createFolders(generations);
            return target;
        } catch (IOException e) {
            throw StorageFailures.failed("move", generations, e);
        }
    }

    private static Path unused(Path folder, String name) {
        Path target = folder.resolve(name);
        for (int attempt = 2; Files.exists(target); attempt++) {
            target = folder.resolve(name + "-" + attempt);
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
        OptionalLong usable = usableBytes();
        return usable.isPresent() ? OptionalLong.of(usable.getAsLong() + failed().chunkBytes()) : usable;
    }

    /** Returns how much this process can write without deleting anything; empty if the system does not report it. */
    public OptionalLong usableBytes() {
        if (!isSame()) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(gauge.usableBytes(root));
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns the folder of one generation, which may not exist yet. */
    public GenerationFolder generation(long generation) {
        return numbered("generations", generation);
    }

    /** Returns the folder that a generation has while it is set aside; it may not exist. */
    public GenerationFolder setAside(long generation) {
        return numbered(SET_ASIDE, generation);
    }

    /** Returns the folder in which release 0.8.0 may have left half a copy of the rows. */
    public GenerationFolder unfinishedSetAside() {
        return new GenerationFolder(root.resolve(SET_ASIDE + ".unfinished"), this::requireSame);
    }

    private GenerationFolder numbered(String parent, long generation) {
        return new GenerationFolder(
                root.resolve(parent).resolve(String.format(Locale.ROOT, "%010d", generation)), this::requireSame);
    }

    /** Returns the folder that a failed publication has left, for the next one to begin with; it may not exist. */
    public GenerationFolder failed() {
        return new GenerationFolder(root.resolve("failed"), this::requireSame);
    }

    /** Returns the numbers of the generations that have a folder on this node's disk, ascending. */
    public List<Long> generations() {
        return numbersIn(root.resolve("generations"));
    }

    /** Returns the numbers of the generations that are set aside, ascending. */
    public List<Long> setAsideGenerations() {
        Path folder = root.resolve(SET_ASIDE);
        return Files.isDirectory(folder) ? numbersIn(folder) : List.of();
    }

    /** Operators take the folder for a sign that a replacement does not serve yet. */
    public void removeEmptySetAside() {
        var _ = root.resolve(SET_ASIDE).toFile().delete();
    }

    /** Whether the folder has any generation, held or set aside. */
    public boolean hasRows() {
        return !generations().isEmpty() || !setAsideGenerations().isEmpty();
    }

    private static List<Long> numbersIn(Path folder) {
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
