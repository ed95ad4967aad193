package org.morphogen.node.control;

import java.util.List;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.generation.AssignedChunks;
import org.morphogen.node.generation.HeldShard;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.HoldRequest;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;

/**
 * Converts a leader's request to hold chunks into a {@link AssignedChunks}. Fails with REQUEST_INVALID, naming the
 * field that is wrong.
 */
final class HoldRequestReader {
    private HoldRequestReader() {}

    static AssignedChunks read(HoldRequest request) {
        try {
            return new AssignedChunks(
                    request.getParty(),
                    request.getGeneration(),
                    DeltaCodec.snapshotDigest(request.getSnapshotDigest()),
                    baseEpoch(request.getBaseEpoch()),
                    request.getAssignmentVersion(),
                    request.getChunksList().stream()
                            .map(HoldRequestReader::chunk)
                            .toList(),
                    sources(request),
                    request.getShardsList().stream()
                            .map(HoldRequestReader::shard)
                            .toList());
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because(e.getMessage() + ".");
        }
    }

    private static Epoch baseEpoch(EpochBinding binding) {
        try {
            return DeltaCodec.read(binding);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("base_epoch: " + e.getMessage(), e);
        }
    }

    private static ChunkId chunk(ChunkRef chunk) {
        return new ChunkId(chunk.getTable(), chunk.getWay(), chunk.getIndex());
    }

    private static HeldShard shard(org.morphogen.protocol.v1.HeldShard shard) {
        try {
            return new HeldShard(
                    shard.getChunksList().stream().map(HoldRequestReader::chunk).toList(),
                    shard.getOthersList(),
                    shard.getPlace());
        } catch (MorphogenException e) {
            throw new IllegalArgumentException("shards: " + e.getMessage(), e);
        }
    }

    private static List<Endpoint> sources(HoldRequest request) {
        try {
            return request.getSourcesList().stream().map(Endpoint::parse).toList();
        } catch (MorphogenException e) {
            throw new IllegalArgumentException("sources: " + e.getMessage(), e);
        }
    }
}
