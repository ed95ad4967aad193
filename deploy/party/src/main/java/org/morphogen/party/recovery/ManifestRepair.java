package org.morphogen.party.recovery;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Restores a snapshot's manifest and its other small files by their digests, from the node's copies and from spare ones. Without
 * them, the party would have to rejoin.
 */
record ManifestRepair(PartyFolder folder, Consumer<String> out) {
    /** A snapshot has up to three small files, and rows that turn up late may be of one that is gone. */
    private static final int MAX_SPARES = 24;

    /** Restores the files of the snapshot with this name and digest, and keeps spare copies of them. */
    void repair(String name, Bytes32 digest) throws IOException {
        Path snapshot =
                find(folder.snapshots(), digest).orElse(folder.snapshots().resolve(name));
        Bytes32 found = digestOf(snapshot.resolve(Manifest.FILE));
        // Outdated records may name a folder that has another sound snapshot by now.
        if ((found.equals(digest) || Files.notExists(spare(found)))
                && restore(snapshot.resolve(Manifest.FILE), digest)) {
            for (Map.Entry<String, Bytes32> small :
                    SnapshotDirectory.open(snapshot).manifest().smallFiles().entrySet()) {
                var _ = restore(snapshot.resolve(small.getKey()), small.getValue());
            }
        }
    }

    /** Deletes the stub of a snapshot, which would keep the coordinator from copying the whole one from another member. */
    void dropStub(String name) throws IOException {
        Path snapshot = folder.snapshots().resolve(name);
        if (!name.isEmpty() && PartyFolder.isStub(snapshot)) {
            WorkFolder.remove(snapshot);
        }
    }

    /** Gives each of the node's generations a manifest among the snapshots, so that it can be adopted. */
    void repairWithoutRecords() throws IOException {
        for (Path generation : PartyFolder.list(folder.generations())) {
            Bytes32 digest = digestOf(generation.resolve(Manifest.FILE));
            Optional<Manifest> manifest = PartyFolder.manifest(generation);
            if (manifest.isPresent() && find(folder.snapshots(), digest).isEmpty()) {
                // Under such a name, the coordinator deletes it after the next renewal.
                String name = "renewed-" + manifest.get().block().number() + "-"
                        + digest.hex().substring(0, 8);
                repair(name, digest);
            }
        }
    }

    /** Returns whether the file is sound afterwards. */
    private boolean restore(Path file, Bytes32 digest) throws IOException {
        Optional<byte[]> sound = Stream.concat(
                        Stream.of(file, spare(digest)),
                        PartyFolder.list(folder.generations()).stream().map(held -> held.resolve(Manifest.FILE)))
                .map(ManifestRepair::read)
                .filter(bytes -> Sha256.of(bytes).equals(digest))
                .findFirst();
        if (sound.isEmpty()) {
            return false;
        }
        if (!digestOf(file).equals(digest)) {
            write(file, sound.get());
            out.accept("warning: " + file + " was damaged or missing, and has been restored from a copy.");
        }
        if (!digestOf(spare(digest)).equals(digest)) {
            write(spare(digest), sound.get());
            List<Path> newest = PartyFolder.list(spares()).stream()
                    .sorted(Comparator.comparingLong(spare -> -spare.toFile().lastModified()))
                    .limit(MAX_SPARES)
                    .toList();
            PartyFolder.removeFrom(spares(), spare -> !newest.contains(spare));
        }
        return true;
    }

    private static Optional<Path> find(Path snapshots, Bytes32 digest) throws IOException {
        return PartyFolder.list(snapshots).stream()
                .filter(snapshot -> !String.valueOf(snapshot.getFileName()).startsWith("."))
                .filter(snapshot -> !snapshot.toString().endsWith(SnapshotFetch.UNFINISHED))
                .filter(snapshot -> digestOf(snapshot.resolve(Manifest.FILE)).equals(digest))
                .findFirst();
    }

    private Path spares() {
        return folder.root().resolve("manifests");
    }

    private Path spare(Bytes32 digest) {
        return spares().resolve(digest.hex());
    }

    private static void write(Path file, byte[] bytes) throws IOException {
        DurableFile.createFolders(file.resolveSibling(""));
        DurableFile.write(file, bytes);
    }

    private static Bytes32 digestOf(Path file) {
        return Sha256.of(read(file));
    }

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(ManifestCodec.MAX_BYTES);
        } catch (IOException _) {
            return new byte[0];
        }
    }
}
