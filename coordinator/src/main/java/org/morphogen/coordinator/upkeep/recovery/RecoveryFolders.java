package org.morphogen.coordinator.upkeep.recovery;

import com.google.common.io.MoreFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.commons.io.FileUtils;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * The folders that recovery makes among a coordinator's snapshots.
 *
 * @param work where a download stays until it is verified, out of the library's sight
 */
public record RecoveryFolders(SnapshotLibrary library, Path work) {
    /** How the names of verified snapshots begin. */
    public static final String PREFIX = "recovered-";

    /** For the servers, which run during the fetch. */
    private static final long RESERVE_BYTES = 64 << 20;

    static boolean isOwn(SnapshotDirectory snapshot) {
        return String.valueOf(snapshot.folder().getFileName()).startsWith(PREFIX);
    }

    /** Fails with CAPACITY_LACKING unless a download has room for this many bytes, with what earlier ones have taken. */
    void requireDisk(long bytes) {
        File disk = work.toAbsolutePath().resolveSibling(".").toFile();
        if (disk.getTotalSpace() > 0) {
            requireDisk(bytes, disk.getUsableSpace() + bytesIn(work));
        }
    }

    static void requireDisk(long bytes, long freeBytes) {
        long needed = bytes + RESERVE_BYTES;
        if (freeBytes < needed) {
            throw FailureReason.CAPACITY_LACKING
                    .because("It keeps its data until the new snapshot is verified, which needs "
                            + new ByteSize(needed).display() + " of free disk.")
                    .advising("Free up space; the party then resumes automatically.");
        }
    }

    private static long bytesIn(Path folder) {
        return Files.isDirectory(folder) ? FileUtils.sizeOfDirectory(folder.toFile()) : 0;
    }

    /** Returns the folder for one source's download. Those of other sources go if it lacks room beside them. */
    Path download(String source, long bytes) throws IOException {
        Path own = Files.createDirectories(work.resolve(source));
        return own.toFile().getUsableSpace() + bytesIn(own) < bytes + RESERVE_BYTES ? downloadAlone(source) : own;
    }

    Path downloadAlone(String source) throws IOException {
        Path own = Files.createDirectories(work.resolve(source));
        for (Path other : MoreFiles.listFiles(work)) {
            if (!other.equals(own)) {
                WorkFolder.remove(other);
            }
        }
        return own;
    }

    /** Moves a verified snapshot into the library. A damaged copy of it there would hide it, and so gives way. */
    SnapshotDirectory install(SnapshotDirectory verified) throws IOException {
        Path target = library.all().stream()
                .filter(known -> known.digest().equals(verified.digest()))
                .map(SnapshotDirectory::folder)
                .reduce((_, last) -> last)
                .orElse(library.folder(PREFIX + verified.manifest().block().number() + "-"
                        + verified.digest().brief()));
        remove(target);
        DurableFile.move(verified.folder(), target);
        return SnapshotDirectory.open(target);
    }

    /** Deletes all downloads, and the snapshots of recoveries that no generation needs. */
    void tidy(Set<Bytes32> needed) throws IOException {
        for (SnapshotDirectory snapshot : library.all()) {
            if (isOwn(snapshot) && !needed.contains(snapshot.digest())) {
                remove(snapshot.folder());
            }
        }
        WorkFolder.remove(work);
    }

    /** Moves it away first, so that nobody takes what is half deleted for a snapshot. */
    private void remove(Path snapshot) throws IOException {
        if (Files.exists(snapshot)) {
            Path gone = Files.createDirectories(work).resolve("deleted");
            WorkFolder.remove(gone);
            DurableFile.move(snapshot, gone);
            WorkFolder.remove(gone);
        }
    }
}
