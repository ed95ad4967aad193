package org.morphogen.node.generation;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;

/**
 * The content of the file {@code held.json}, in which a node stores the {@link AssignedChunks} of a generation.
 *
 * @param epochDigest digest of the snapshot's epoch; empty if it is the snapshot's own
 * @param overflow digest of the keys that have no row in that epoch; empty if all have one
 */
record NodeAssignmentFile(
        String format,
        int party,
        long generation,
        Bytes32 snapshot,
        long epoch,
        BlockInfo block,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Bytes32> epochDigest,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Bytes32> overflow,
        long assignmentVersion,
        List<ChunkId> chunks,
        List<String> sources,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<HeldShard> shards) {
    private static final String FORMAT = "morphogen-held/1";
    private static final JsonRecordFile<NodeAssignmentFile> FILE = new JsonRecordFile<>(NodeAssignmentFile.class);

    /**
     * Reads which chunks are assigned to this node from {@code file}; empty if there is no file. Fails with
     * STORAGE_FAILED if the file is damaged.
     */
    static Optional<AssignedChunks> read(Path file) {
        return FILE.readOrRestore(file).map(held -> held.toAssignment(file));
    }

    /**
     * Writes to {@code file} which chunks are assigned to this node. The file survives a crash once this method
     * returns.
     */
    static void write(Path file, AssignedChunks assignment) {
        Epoch base = assignment.base();
        FILE.write(
                file,
                new NodeAssignmentFile(
                        FORMAT,
                        assignment.party(),
                        assignment.generation(),
                        assignment.snapshot(),
                        base.number(),
                        base.block(),
                        Optional.of(base.digest()).filter(own -> !own.equals(assignment.snapshot())),
                        Optional.of(base.overflow()).filter(list -> !list.equals(Bytes32.ZERO)),
                        assignment.assignmentVersion(),
                        assignment.chunks(),
                        assignment.sources().stream().map(Endpoint::toString).toList(),
                        assignment.shards()));
    }

    private AssignedChunks toAssignment(Path file) {
        try {
            if (!format.equals(FORMAT)) {
                throw new IllegalArgumentException("format: '" + format + "' is not " + FORMAT);
            }
            return new AssignedChunks(
                    party,
                    generation,
                    snapshot,
                    new Epoch(epoch, epochDigest.orElse(snapshot), block, overflow.orElse(Bytes32.ZERO)),
                    assignmentVersion,
                    chunks,
                    sources.stream().map(Endpoint::parse).toList(),
                    shards);
        } catch (RuntimeException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(file + " is damaged: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }
}
