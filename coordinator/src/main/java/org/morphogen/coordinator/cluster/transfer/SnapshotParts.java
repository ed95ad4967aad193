package org.morphogen.coordinator.cluster.transfer;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.server.part.PartStore;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/**
 * The parts of the chunks in this coordinator's snapshots. Manifests state only digests of whole chunks, so those of
 * parts are computed when they are first asked for: one chunk after another, some tenths of a second for each GiB. The
 * newest {@value #MAX_KEPT} chunks' are kept, at most 8 KiB each. Thread-safe.
 */
public final class SnapshotParts implements PartStore {
    /** Most parts that a coordinator sends at once. */
    public static final int MAX_AT_ONCE = 8;

    private static final int MAX_KEPT = 1024;

    private final SnapshotLibrary library;
    private final Cache<Bytes32, PartList> known =
            CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_KEPT).build();

    public SnapshotParts(SnapshotLibrary library) {
        this.library = library;
    }

    @Override
    public PartList list(Bytes32 snapshot, ChunkId chunk) {
        SnapshotDirectory directory = library.find(snapshot);
        TableManifest table = table(directory, chunk);
        ChunkEntry entry = table.chunk(chunk.way(), chunk.index());
        synchronized (known) {
            PartList list = known.getIfPresent(entry.sha256());
            if (list == null) {
                list = compute(SnapshotEndpoint.file(directory, entry.file()), table.rowBytes(), entry);
                known.put(entry.sha256(), list);
            }
            return list;
        }
    }

    private static PartList compute(Path file, int rowBytes, ChunkEntry entry) {
        try {
            byte[] digests = ChunkDigest.ofParts(file, rowBytes);
            if (!Sha256.of(digests).equals(entry.sha256())) {
                throw FailureReason.SNAPSHOT_INVALID.because(
                        entry.file() + " on the coordinator's disk does not match the checksum in the manifest.");
            }
            return PartList.newBuilder()
                    .setSha256S(ByteString.copyFrom(digests))
                    .build();
        } catch (IOException e) {
            throw unreadable(entry.file(), e);
        }
    }

    @Override
    public byte[] read(Bytes32 snapshot, ChunkId chunk, int part) {
        SnapshotDirectory directory = library.find(snapshot);
        TableManifest table = table(directory, chunk);
        ChunkParts parts = new ChunkParts(table.rowBytes(), table.geometry().bytes(chunk.index()));
        parts.require(part);
        try {
            return parts.read(SnapshotEndpoint.file(directory, chunk.fileName()), part);
        } catch (IOException e) {
            throw unreadable(chunk.fileName(), e);
        }
    }

    private static TableManifest table(SnapshotDirectory directory, ChunkId chunk) {
        return directory
                .manifest()
                .table(chunk.table())
                .filter(table -> chunk.way() < table.ways()
                        && chunk.index() < table.geometry().chunksPerWay())
                .orElseThrow(() -> FailureReason.REQUEST_INVALID.because("chunk: the snapshot has no such chunk."));
    }

    private static MorphogenException unreadable(String file, IOException cause) {
        return FailureReason.STORAGE_FAILED.because(file + " cannot be read.").causedBy(cause);
    }
}
