package org.morphogen.coordinator.cluster.transfer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestFile;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the snapshots in this coordinator's snapshot directory, one folder each, by name or by digest. Digests are
 * indexed. An unknown digest leads to a new scan of the directory, at most once a second, which reads only changed
 * manifests again. Thread-safe.
 */
public final class SnapshotLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotLibrary.class);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final Duration PAUSE_BETWEEN_SCANS = Duration.ofSeconds(1);
    private static final int MAX_SNAPSHOTS = 1_000;

    private final Path directory;
    /** The invalid folders that the log has named. Scans can come every second. */
    private final Set<Path> skipped = new HashSet<>();

    private Map<Path, Indexed> byFolder = Map.of();
    private volatile Map<Bytes32, Indexed> byDigest = Map.of();
    private volatile Map<Bytes32, Indexed> byFirst = Map.of();
    private long scannedNanos = System.nanoTime() - PAUSE_BETWEEN_SCANS.toNanos();

    /** Creates a library of the snapshots whose folders are directly below {@code directory}. */
    public SnapshotLibrary(Path directory) {
        this.directory = directory;
    }

    /**
     * Opens the snapshot in the folder {@code name}, and reads its manifest from disk each time.
     *
     * @throws MorphogenException REQUEST_INVALID for anything but a plain folder name; SNAPSHOT_UNKNOWN,
     *     SNAPSHOT_INVALID
     */
    public SnapshotDirectory named(String name) {
        return SnapshotDirectory.open(folder(name));
    }

    /** Returns the folder of a snapshot with this name, whether there is one or not; fails with REQUEST_INVALID like {@link #named}. */
    public Path folder(String name) {
        if (!NAME.matcher(name).matches()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "snapshot: must be the name of a folder in the coordinator's snapshot directory: letters, digits,"
                            + " dots, dashes and underscores, no path.");
        }
        return directory.resolve(name);
    }

    /**
     * Returns the snapshot with that digest; fails with SNAPSHOT_UNKNOWN if it is not in this coordinator's snapshot
     * directory.
     */
    public SnapshotDirectory find(Bytes32 digest) {
        return current(() -> byDigest.get(digest)).orElseThrow(() -> unknown(digest));
    }

    /**
     * Returns the manifest of a snapshot whose rows need not be here any more: those that a party saved after it began
     * with the snapshot have the manifest too. Fails with SNAPSHOT_UNKNOWN if nothing has it.
     */
    public ManifestFile manifest(Bytes32 digest) {
        return describing(digest).orElseThrow(() -> unknown(digest)).described(digest);
    }

    private Optional<SnapshotDirectory> describing(Bytes32 digest) {
        return current(() -> byDigest.containsKey(digest) ? byDigest.get(digest) : byFirst.get(digest));
    }

    private static MorphogenException unknown(Bytes32 digest) {
        return FailureReason.SNAPSHOT_UNKNOWN.because(
                "This coordinator has no snapshot " + digest.brief() + "... in its snapshot directory.");
    }

    /** Looks into the index, and once more after a scan if it is missing there or has changed since. */
    private Optional<SnapshotDirectory> current(Supplier<@Nullable Indexed> index) {
        Optional<SnapshotDirectory> known = ifCurrent(index.get());
        if (known.isPresent()) {
            return known;
        }
        scan();
        return ifCurrent(index.get());
    }

    private static Optional<SnapshotDirectory> ifCurrent(@Nullable Indexed indexed) {
        return Optional.ofNullable(indexed).filter(Indexed::isCurrent).map(Indexed::snapshot);
    }

    /** Returns whether the snapshot with that digest is in this coordinator's snapshot directory. */
    public boolean has(Bytes32 digest) {
        return current(() -> byDigest.get(digest)).isPresent();
    }

    /** Returns whether {@link #manifest} finds one. */
    public boolean hasManifest(Bytes32 digest) {
        return describing(digest).isPresent();
    }

    /** Returns all snapshots that are there now, but for invalid ones. */
    public synchronized List<SnapshotDirectory> all() {
        return folders().stream()
                .flatMap(folder -> Stream.ofNullable(index(folder)))
                .map(Indexed::snapshot)
                .toList();
    }

    private synchronized void scan() {
        if (System.nanoTime() - scannedNanos < PAUSE_BETWEEN_SCANS.toNanos()) {
            return;
        }
        Map<Path, Indexed> seen = new HashMap<>();
        for (Path folder : folders()) {
            Indexed indexed = index(folder);
            if (indexed != null) {
                seen.put(folder, indexed);
            }
        }
        Map<Bytes32, Indexed> digests = new HashMap<>();
        Map<Bytes32, Indexed> firsts = new HashMap<>();
        seen.values().forEach(indexed -> {
            digests.put(indexed.snapshot().digest(), indexed);
            indexed.snapshot().manifest().saved().ifPresent(saved -> firsts.put(saved.first(), indexed));
        });
        byFolder = seen;
        skipped.removeIf(folder -> seen.containsKey(folder) || Files.notExists(folder));
        byDigest = Map.copyOf(digests);
        byFirst = Map.copyOf(firsts);
        scannedNanos = System.nanoTime();
    }

    private List<Path> folders() {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(folder ->
                            NAME.matcher(String.valueOf(folder.getFileName())).matches())
                    .filter(folder -> !String.valueOf(folder.getFileName()).endsWith(SnapshotFetch.UNFINISHED))
                    .filter(folder -> Files.isRegularFile(folder.resolve(Manifest.FILE)))
                    .sorted()
                    .limit(MAX_SNAPSHOTS)
                    .toList();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot list " + directory + ".")
                    .causedBy(e);
        }
    }

    /**
     * Returns the index entry of a snapshot folder, the old one if the manifest has not changed; null if the snapshot
     * is invalid.
     */
    private @Nullable Indexed index(Path folder) {
        try {
            Indexed old = byFolder.get(folder);
            Stamp now = Stamp.of(folder);
            return old != null && old.stamp().equals(now) ? old : new Indexed(SnapshotDirectory.open(folder), now);
        } catch (IOException | MorphogenException e) {
            if (skipped.add(folder)) {
                LOG.warn("Skipping the snapshot folder {}: {}", folder, e.getMessage());
            }
            return null;
        }
    }

    /** An entry of the index: a snapshot as it was when its manifest was read. */
    private record Indexed(SnapshotDirectory snapshot, Stamp stamp) {
        /** Whether the snapshot's folder still contains this snapshot, and not another one in its place. */
        boolean isCurrent() {
            try {
                return Stamp.of(snapshot.folder()).equals(stamp);
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** Identifies a version of a manifest file by its attributes, without reading it. */
    private record Stamp(long bytes, FileTime modified, Optional<Object> fileKey) {
        static Stamp of(Path folder) throws IOException {
            BasicFileAttributes now = Files.readAttributes(folder.resolve(Manifest.FILE), BasicFileAttributes.class);
            return new Stamp(now.size(), now.lastModifiedTime(), Optional.ofNullable(now.fileKey()));
        }
    }
}
