package org.morphogen.coordinator.generation.nodes;

import java.util.List;
import org.morphogen.protocol.v1.RoutingTable;

/** A command that the leader sends to a node: to hold or to drop a generation. */
sealed interface NodeInstruction {
    String nodeId();

    /** Returns the generation that the node has to hold or drop. */
    long generation();

    /**
     * Commands a node to hold chunks of a generation; {@code sources} are the addresses of coordinators from which it
     * can copy them.
     */
    record Hold(String nodeId, NodeAssignment assignment, List<String> sources, RoutingTable routes)
            implements NodeInstruction {
        @Override
        public long generation() {
            return assignment.record().generation();
        }
    }

    /**
     * Commands a node to delete a generation from its memory and disk; {@code failed} if its publication has failed,
     * and may be tried again; {@code setAside} if the node is to keep its files.
     */
    record Drop(String nodeId, long generation, boolean failed, boolean setAside) implements NodeInstruction {}

    /** Commands a node to delete the files that it has set aside. */
    record Discard(String nodeId, long generation) implements NodeInstruction {}
}
