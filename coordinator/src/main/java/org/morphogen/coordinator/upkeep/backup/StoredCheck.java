package org.morphogen.coordinator.upkeep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.TableManifest;

/**
 * Reads the small files and one random chunk of a stored snapshot, and compares them with the manifest: so damage is found
 * within days.
 */
record StoredCheck(SnapshotStore store, RandomGenerator random) {
    private static final int BUFFER_BYTES = 256 << 10;

    /** Returns what is wrong; empty if nothing was found. */
    Optional<String> damage(String snapshot) throws IOException {
        Manifest manifest;
        try (InputStream in = store.open(snapshot, Manifest.FILE, 0)) {
            manifest = ManifestCodec.decode(in.readNBytes(ManifestCodec.MAX_BYTES));
        } catch (MorphogenException e) {
            return Optional.of("its manifest is damaged");
        }
        for (Map.Entry<String, Bytes32> small : manifest.smallFiles().entrySet()) {
            if (!isThere(snapshot, small.getKey(), small.getValue())) {
                return Optional.of(small.getKey() + " is missing or damaged");
            }
        }
        List<TableManifest> tables = manifest.tables();
        TableManifest table = tables.get(random.nextInt(tables.size()));
        ChunkEntry chunk = table.chunks().get(random.nextInt(table.chunks().size()));
        try {
            return digest(snapshot, table, chunk).equals(chunk.sha256())
                    ? Optional.empty()
                    : Optional.of(chunk.file() + " is damaged");
        } catch (NoSuchFileException e) {
            return Optional.of(chunk.file() + " is missing");
        }
    }

    private boolean isThere(String snapshot, String file, Bytes32 sha256) throws IOException {
        try (InputStream in = store.open(snapshot, file, 0)) {
            return Sha256.of(in.readNBytes(ManifestCodec.MAX_BYTES)).equals(sha256);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private Bytes32 digest(String snapshot, TableManifest table, ChunkEntry chunk) throws IOException {
        ChunkDigest digest = new ChunkDigest(table.rowBytes());
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = store.open(snapshot, chunk.file(), 0)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                digest.update(ByteBuffer.wrap(buffer, 0, read));
            }
        }
        return digest.finish();
    }
}
