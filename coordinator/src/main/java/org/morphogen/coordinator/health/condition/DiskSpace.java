package org.morphogen.coordinator.health.condition;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;

/**
 * The room on a coordinator's disk, and the sizes of what the party serves.
 *
 * @param freeBytes empty if it cannot be determined
 * @param snapshotBytes 0 while nothing is served, or this coordinator lacks the manifest
 * @param chunkBytes of the largest chunk; 0 likewise
 */
public record DiskSpace(OptionalLong freeBytes, long snapshotBytes, long chunkBytes) {

    /** Measures the disk of the snapshot directory. */
    public static DiskSpace of(Path snapshots, SnapshotLibrary library, ClusterView view) {
        File disk = snapshots.toFile();
        List<SizedChunk> chunks = chunks(library, view);
        return new DiskSpace(
                disk.getTotalSpace() > 0 ? OptionalLong.of(disk.getUsableSpace()) : OptionalLong.empty(),
                chunks.stream().mapToLong(SizedChunk::bytes).sum(),
                chunks.stream().mapToLong(SizedChunk::bytes).max().orElse(0));
    }

    private static List<SizedChunk> chunks(SnapshotLibrary library, ClusterView view) {
        try {
            return view.hasServing()
                    ? SizedChunk.of(library.manifest(
                                    DeltaCodec.snapshotDigest(view.getServing().getSnapshotDigest()))
                            .manifest())
                    : List.of();
        } catch (MorphogenException e) {
            // The status must not fail while the snapshot is still on its way from another coordinator.
            return List.of();
        }
    }
}
