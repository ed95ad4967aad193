package org.morphogen.node.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.pull.SmallFileDownloader;
import org.morphogen.node.pull.SnapshotSources;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;

/**
 * Loads the manifest of a generation's snapshot: from the node's disk if it is there, else from the coordinators that
 * serve the snapshot.
 */
record ManifestLoader(AssignedChunks assignment, GenerationFolder folder, SnapshotSources sources) {
    private static final Duration LONGEST_PULL = Duration.ofSeconds(60);

    /**
     * Loads the manifest. When this method returns, the manifest is on disk, and it is checked that it lists every
     * chunk that is assigned to this node.
     */
    Manifest run() {
        Optional<Manifest> kept = kept(folder, assignment.snapshot());
        Manifest manifest =
                kept.isPresent() ? kept.get() : keep(folder, SmallFileDownloader.manifest(sources, LONGEST_PULL));
        ManifestChunkLookup.requireListed(manifest, assignment.chunks());
        return manifest;
    }

    /** Reads the snapshot's manifest from disk; empty if there is none, or only that of another snapshot. */
    static Optional<Manifest> kept(GenerationFolder folder, Bytes32 snapshot) {
        Path file = folder.manifestFile();
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            if (Files.size(file) > ManifestCodec.MAX_BYTES) {
                return Optional.empty();
            }
            byte[] bytes = Files.readAllBytes(file);
            return ManifestCodec.digest(bytes).equals(snapshot)
                    ? Optional.of(ManifestCodec.decode(bytes))
                    : Optional.empty();
        } catch (IOException e) {
            throw StorageFailures.failed("read", file, e);
        }
    }

    /** Decodes a snapshot's manifest and writes it to disk. */
    static Manifest keep(GenerationFolder folder, byte[] bytes) {
        Manifest manifest = ManifestCodec.decode(bytes);
        folder.create();
        try {
            DurableFile.write(folder.manifestFile(), bytes);
        } catch (IOException e) {
            throw StorageFailures.failed("write", folder.manifestFile(), e);
        }
        return manifest;
    }
}
