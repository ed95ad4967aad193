package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * The file beside a saved snapshot's tables with the keys that had no row. The manifest names the file's digest, so
 * nobody can leave the file out unnoticed.
 */
public final class SavedOverflow {
    private SavedOverflow() {}

    /** Writes the file if any key has no row. Returns its digest, for the manifest; empty if there is no file. */
    public static Optional<Bytes32> write(Path snapshot, Overflow overflow) throws IOException {
        if (overflow.entries().isEmpty()) {
            return Optional.empty();
        }
        DurableFile.write(snapshot.resolve(Manifest.OVERFLOW_FILE), overflow.encode());
        return Optional.of(overflow.digest());
    }

    /** Reads the file that the manifest names; fails with SNAPSHOT_INVALID if it is missing or damaged. */
    static Overflow read(SnapshotDirectory snapshot) throws IOException {
        Optional<Bytes32> stated = snapshot.manifest().overflow();
        if (stated.isEmpty()) {
            return Overflow.EMPTY;
        }
        Path file = snapshot.folder().resolve(Manifest.OVERFLOW_FILE);
        byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        if (!Sha256.of(bytes).equals(stated.get())) {
            throw FailureReason.SNAPSHOT_INVALID.because(
                    file + " is missing or damaged. Fetch the snapshot again from its source.");
        }
        try {
            Overflow overflow = Overflow.decode(bytes);
            for (OverflowEntry entry : overflow.entries()) {
                var _ = entry.within(snapshot.manifest()
                        .table(entry.table())
                        .orElseThrow(() ->
                                new IllegalArgumentException("overflow: an entry refers to an" + " unknown table")));
            }
            return overflow;
        } catch (IllegalArgumentException e) {
            throw FailureReason.SNAPSHOT_INVALID
                    .because("In " + snapshot.folder() + ", " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }
}
