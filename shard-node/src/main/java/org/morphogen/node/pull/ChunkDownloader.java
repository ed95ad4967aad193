package org.morphogen.node.pull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkId;

/**
 * Downloads chunks to disk, in parts that are checked as they come. Coordinators of version 0.2 send only whole files,
 * which are checked at the end. The bytes go into a temporary file; after a broken connection, a full disk or a
 * restart, the next attempt continues there. The file gets its final name only if its digest is right. Thread-safe for
 * different chunks.
 */
public final class ChunkDownloader {
    private static final int DOWNLOADS_PER_SOURCE = 2;

    private final SnapshotSources sources;
    private final UnfinishedFile.Opener opener;
    private final PartDownloader parts;

    /**
     * Creates a downloader for one snapshot.
     *
     * @param sources coordinators that serve the snapshot
     * @param opener opens the temporary files that receive the bytes
     * @param arriving where chunks stand while they are being downloaded, for other nodes to have their parts
     */
    public ChunkDownloader(
            SnapshotSources sources, UnfinishedFile.Opener opener, Map<ChunkId, ArrivingChunk> arriving) {
        this.sources = sources;
        this.opener = opener;
        this.parts = new PartDownloader(sources, opener, arriving);
    }

    /**
     * A chunk to download: the length and the digest of its rows in the snapshot, and where to store it, while
     * incomplete and when complete.
     *
     * @param replicas the other nodes that load the chunk
     */
    public record Target(
            ChunkId chunk, ChunkParts parts, Bytes32 digest, Path part, Path complete, Replicas replicas) {}

    /**
     * Downloads a chunk. The file is then complete, correct and survives a crash. Fails with STORAGE_FAILED,
     * PARTY_MISBEHAVES, or the failure of the last coordinator, when none of them sends what is missing.
     */
    public void pull(Target target) {
        try {
            DurableFile.createFolders(Objects.requireNonNull(target.complete().getParent()));
        } catch (IOException e) {
            throw StorageFailures.failed("create the folder of", target.complete(), e);
        }
        if (!parts.pull(target)) {
            sources.tryEach(source -> download(source, target));
        }
        try {
            DurableFile.move(target.part(), target.complete());
        } catch (IOException e) {
            throw StorageFailures.failed("rename", target.part(), e);
        }
    }

    /**
     * Downloads a whole file from one coordinator and returns the temporary file, whose checksum is right. If it is
     * wrong, the bytes may come from another coordinator or an earlier run, so this coordinator gets a second attempt
     * from the start.
     */
    private Path download(SnapshotPeer source, Target target) {
        long present = 0;
        try (UnfinishedFile part = opener.open(target.part())) {
            for (int i = 0; i < DOWNLOADS_PER_SOURCE; i++) {
                present = part.length();
                complete(source, target, part);
                if (ChunkDigest.of(target.part(), target.parts().rowBytes()).equals(target.digest())) {
                    return target.part();
                }
                part.clear();
            }
        } catch (IOException e) {
            throw StorageFailures.failed(
                    "write the missing " + (target.parts().bytes() - present) + " bytes of", target.part(), e);
        }
        throw wanted(target).misbehaves(source.name(), "sent bytes that do not match the manifest's checksum");
    }

    private void complete(SnapshotPeer source, Target target, UnfinishedFile part) throws IOException {
        if (part.length() > target.parts().bytes()) {
            part.clear();
        }
        if (part.length() < target.parts().bytes()) {
            source.fetch(sources.snapshot(), wanted(target), part.length(), SnapshotSources.LONGEST_CALL, part::append);
        }
        part.sync();
    }

    private static RequestedFile wanted(Target target) {
        return RequestedFile.exactly(target.chunk().fileName(), target.parts().bytes());
    }
}
