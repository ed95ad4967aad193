package org.morphogen.node.pull;

import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.handover.SendingPace;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.server.part.PartStore;
import org.morphogen.snapshot.ChunkId;

/**
 * The parts of snapshots' chunks that this node can give to others: of those that it is downloading, and of whole ones
 * until a later state replaces them. Thread-safe.
 */
public final class HeldParts implements PartStore {
    /** Most parts that a node sends at once; few, so that queries are hardly slowed down. */
    public static final int MAX_AT_ONCE = 4;

    private final Copies copies;
    private final SendingPace pace;

    /** @param pace limits what this node sends to others */
    public HeldParts(Copies copies, SendingPace pace) {
        this.copies = copies;
        this.pace = pace;
    }

    /** Finds chunks on this node's disk. Called by several threads at once. */
    @FunctionalInterface
    public interface Copies {
        /** Returns what the node has of a chunk, once for each generation that began with the snapshot. */
        Stream<ChunkCopy> find(Bytes32 snapshot, ChunkId chunk);
    }

    @Override
    public PartList list(Bytes32 snapshot, ChunkId chunk) {
        return copies.find(snapshot, chunk)
                .flatMap(copy -> copy.list().stream())
                .findFirst()
                .orElse(PartList.getDefaultInstance());
    }

    @Override
    public byte[] read(Bytes32 snapshot, ChunkId chunk, int part) {
        byte[] rows = copies.find(snapshot, chunk)
                .flatMap(copy -> copy.read(part).stream())
                .findFirst()
                .orElseThrow(() -> FailureReason.CHUNK_NOT_HELD.because("part: this node does not have it."));
        try {
            pace.await(rows.length);
            return rows;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("This node is stopping.");
        }
    }
}
