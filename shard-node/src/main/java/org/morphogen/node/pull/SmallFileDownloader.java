package org.morphogen.node.pull;

import java.time.Duration;
import org.morphogen.epoch.Overflow;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;

/** Downloads the small files of a snapshot into memory, from the first coordinator that has them. Thread-safe. */
public final class SmallFileDownloader {
    private SmallFileDownloader() {}

    /**
     * Returns the bytes of the manifest. Their SHA-256 is the snapshot's digest.
     *
     * @param longest time limit for each coordinator
     */
    public static byte[] manifest(SnapshotSources sources, Duration longest) {
        RequestedFile file = new RequestedFile(Manifest.FILE, 1, ManifestCodec.MAX_BYTES);
        return sources.tryEach(source -> fetch(sources, source, file, sources.snapshot(), longest));
    }

    /**
     * Returns the keys that have no row at the snapshot's epoch.
     *
     * @param sha256 what the manifest states of the file
     * @param longest time limit for each coordinator
     */
    public static Overflow overflow(SnapshotSources sources, Bytes32 sha256, Duration longest) {
        RequestedFile file = new RequestedFile(Manifest.OVERFLOW_FILE, 1, Overflow.MAX_BYTES);
        return Overflow.decode(sources.tryEach(source -> fetch(sources, source, file, sha256, longest)));
    }

    private static byte[] fetch(
            SnapshotSources sources, SnapshotPeer source, RequestedFile file, Bytes32 sha256, Duration longest) {
        byte[] bytes = source.fetch(sources.snapshot(), file, longest);
        if (!Sha256.of(bytes).equals(sha256)) {
            throw file.misbehaves(
                    source.name(),
                    "sent a file that does not belong to snapshot "
                            + sources.snapshot().brief());
        }
        return bytes;
    }
}
