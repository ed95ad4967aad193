package org.morphogen.coordinator.upkeep.backup;

import io.grpc.Context;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.store.SnapshotStore.Stored;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;

/**
 * Brings a backup back to the coordinator's disk, as a snapshot that can be published.
 *
 * @param place where the backups are
 * @param own how the names of the party's own backups begin
 */
public record BackupFetch(String place, SnapshotStore store, String own, SnapshotLibrary library) {
    private static final int CONNECTIONS = 4;
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /**
     * Fetches a backup unless the disk has it already. Returns the snapshot's name, which is the backup's.
     *
     * @param wanted name of the backup; empty for the party's newest one
     */
    public String fetch(String wanted, BuildListener listener) {
        try {
            String name = wanted.isEmpty() ? newest() : wanted;
            Path folder = library.folder(name);
            while (!Files.exists(folder)) {
                tryFetch(name, folder, listener);
            }
            return name;
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(store.absence()
                            .orElse("The backups in " + place + " cannot be read: " + e.getMessage() + "."))
                    .causedBy(e);
        }
    }

    /** Fetches a backup; if that is under way already, as after a command that was interrupted, waits a moment. */
    private void tryFetch(String name, Path folder, BuildListener listener) throws IOException {
        try {
            SnapshotFetch.fetch(place + "/" + name, digest(name), folder, CONNECTIONS, listener);
        } catch (MorphogenException e) {
            if (e.reason() != FailureReason.CHANGE_IN_PROGRESS
                    || Context.current().isCancelled()) {
                throw e;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** A whole backup, with the address that {@code snapshot fetch} takes. */
    public record Described(String name, String address, Bytes32 digest, Manifest manifest) {}

    /** Returns the party's whole backups, but for those whose manifest cannot be read. Fails if an outage may hide them all. */
    public List<Described> describeAll() throws IOException {
        List<Described> all = new ArrayList<>();
        Optional<IOException> failure = Optional.empty();
        for (Stored backup : store.list(own).stream().filter(Stored::whole).toList()) {
            try {
                describe(backup.name()).ifPresent(all::add);
            } catch (IOException e) {
                failure = Optional.of(e);
            }
        }
        if (all.isEmpty() && failure.isPresent()) {
            throw failure.get();
        }
        return all;
    }

    private Optional<Described> describe(String name) throws IOException {
        try (InputStream in = store.open(name, Manifest.FILE, 0)) {
            byte[] bytes = in.readNBytes(ManifestCodec.MAX_BYTES);
            return Optional.of(
                    new Described(name, place + "/" + name, ManifestCodec.digest(bytes), ManifestCodec.decode(bytes)));
        } catch (NoSuchFileException | MorphogenException _) {
            return Optional.empty();
        }
    }

    private String newest() throws IOException {
        // A wrong clock may have dated an old backup in the future.
        Instant plausible = Instant.now().plus(MAX_CLOCK_SKEW);
        return store.list(own).stream()
                .filter(Stored::whole)
                .max(Comparator.comparing((Stored backup) -> backup.changed().isBefore(plausible))
                        .thenComparing(Stored::changed))
                .map(Stored::name)
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because("There is no complete backup " + own
                        + "... in " + place + ". Name another party's, or publish a snapshot that you have."));
    }

    /** Nobody else knows the backup's digest. Whoever has changed it is found out at the next block, by its state root. */
    private Bytes32 digest(String name) throws IOException {
        try (InputStream in = store.open(name, Manifest.FILE, 0)) {
            return ManifestCodec.digest(in.readNBytes(ManifestCodec.MAX_BYTES));
        }
    }
}
