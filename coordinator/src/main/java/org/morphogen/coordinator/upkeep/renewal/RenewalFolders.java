package org.morphogen.coordinator.upkeep.renewal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folders that renewals make among a coordinator's snapshots, and the copies that other coordinators take. Each is as
 * large as a snapshot, so it goes when it is over. What administrators put there stays.
 *
 * @param directory the coordinator's snapshot directory
 */
record RenewalFolders(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(RenewalFolders.class);
    private static final Pattern OWN = Pattern.compile(
            "(\\.copied|\\.saved|\\.fetched|renewed)-([0-9]{1,18})(-[0-9a-f]+)?(\\.unfinished|\\.fetching)?");

    /** Whether a folder's name is one that renewals give. */
    static boolean isOwn(Path folder) {
        return OWN.matcher(String.valueOf(folder.getFileName())).matches();
    }

    /** Returns the folder for what the party served at a block that others may still replace. */
    Path copied(long block) {
        return directory.resolve(".copied-" + block);
    }

    /** Returns the folder for what the party served at a block that stays. */
    Path saved(long block) {
        return directory.resolve(".saved-" + block);
    }

    /** Returns the folder for the other party's snapshot of a block, until it is proved. */
    Path fetched(long block) {
        return directory.resolve(".fetched-" + block);
    }

    /** Returns the folder for the snapshot that is built from it. */
    Path next(long block) {
        return directory.resolve("renewed-" + block);
    }

    /** Returns the snapshot of the latest renewal that has been built. */
    Optional<SnapshotDirectory> newest() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(folder -> OWN.matcher(String.valueOf(folder.getFileName())))
                    .filter(Matcher::matches)
                    .map(own -> Long.parseLong(own.group(2)))
                    .filter(block -> Files.exists(next(block)))
                    .max(Comparator.naturalOrder())
                    .map(block -> SnapshotDirectory.open(next(block)));
        }
    }

    /** Returns the folders that hold the other party's snapshots, as far as they have arrived. */
    List<Path> allFetched() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(folder -> isOwn(folder)
                            && String.valueOf(folder.getFileName()).startsWith(".fetched-"))
                    .toList();
        }
    }

    /** Returns what an interrupted build has written. */
    long unfinishedBytes(long block) {
        return bytesIn(Path.of(next(block) + ".unfinished"));
    }

    static long bytesIn(Path folder) {
        return Files.isDirectory(folder) ? FileUtils.sizeOfDirectory(folder.toFile()) : 0;
    }

    static boolean isDamage(MorphogenException failure) {
        return failure.reason() == FailureReason.SNAPSHOT_INVALID || failure.reason() == FailureReason.SNAPSHOT_UNKNOWN;
    }

    /** Reads all of a snapshot, and deletes it if a file is wrong or missing. */
    static void removeIfDamaged(Path snapshot) throws IOException {
        try {
            SnapshotDirectory.open(snapshot).verify(SnapshotDirectory.Progress.SILENT);
        } catch (MorphogenException e) {
            if (!isDamage(e)) {
                throw e;
            }
            LOG.warn("Deleting {}, which is damaged. {}", snapshot, e.getMessage());
            WorkFolder.remove(snapshot);
        }
    }

    /** Whether something of a block's renewal is here. */
    boolean hasBegun(long block) {
        return Stream.of(copied(block), saved(block), next(block)).anyMatch(Files::exists);
    }

    /**
     * Deletes what other renewals than the one that is due have begun, and snapshots that are over.
     *
     * @param served the block of the snapshot that serves
     * @param due the block of the renewal that is due; 0 if none is
     * @param missed the block of one that may be coming from the other party
     * @param isOver whether the party has retired a snapshot or passed it over
     */
    void tidy(long served, long due, long missed, Predicate<SnapshotDirectory> isOver) throws IOException {
        List<Path> folders;
        try (Stream<Path> all = Files.list(directory)) {
            folders = all.toList();
        }
        // A party that has gone back to the generation before a renewal has retired the very snapshot that is due.
        List<Path> needed = List.of(fetched(missed), next(missed), next(due));
        for (Path folder : folders) {
            Matcher own = OWN.matcher(String.valueOf(folder.getFileName()));
            if (own.matches() && !needed.contains(folder)) {
                boolean hasManifest = own.group(1).equals("renewed") && !".unfinished".equals(own.group(4));
                long block = Long.parseLong(own.group(2));
                if (hasManifest ? isOver(folder, isOver, block < served) : block != due) {
                    LOG.info("Deleting {}, which is no longer needed", folder);
                    WorkFolder.remove(folder);
                }
            }
        }
    }

    private static boolean isOver(Path snapshot, Predicate<SnapshotDirectory> isOver, boolean hasSuccessor) {
        try {
            return isOver.test(SnapshotDirectory.open(snapshot));
        } catch (MorphogenException e) {
            // The manifest of a snapshot that is still needed may yet be repaired.
            return hasSuccessor && isDamage(e);
        }
    }
}
