package org.morphogen.coordinator.health.condition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PartyWarning;

/**
 * Finds nodes whose window is cut short by their {@code windowMemory}. A window is also short after a publication, a copy
 * or a reorg, but then its oldest epoch stays until it is full again. Not thread-safe.
 */
final class WindowWatch {

    /** A reorg between two polls looks like one cut. */
    private static final int MIN_CUTS = 3;

    private Map<String, Seen> nodes = Map.of();

    private record Seen(GenerationStatus held, int cuts) {}

    /** Notes the nodes' windows of a generation, and returns a warning for each that is cut short. */
    List<PartyWarning> update(List<NodeStatus> statuses, long generation) {
        Map<String, Seen> shortNow = new HashMap<>();
        List<PartyWarning> warnings = new ArrayList<>();
        for (NodeStatus node : statuses) {
            for (GenerationStatus held : node.getGenerationsList()) {
                boolean loaded = held.hasHead() && held.getChunksReady() == held.getChunksWanted();
                if (held.getGeneration() == generation && loaded && epochs(held) < node.getWindowEpochs()) {
                    int cuts = cuts(nodes.get(node.getNodeId()), held);
                    shortNow.put(node.getNodeId(), new Seen(held, cuts));
                    if (cuts >= MIN_CUTS) {
                        warnings.add(warning(node, held));
                    }
                }
            }
        }
        nodes = shortNow;
        return warnings;
    }

    private static int cuts(@Nullable Seen before, GenerationStatus held) {
        if (before == null
                || before.held().getGeneration() != held.getGeneration()
                || before.held().getAssignmentVersion() != held.getAssignmentVersion()) {
            return 0;
        }
        return before.cuts()
                + (held.getOldest().getEpoch() > before.held().getOldest().getEpoch() ? 1 : 0);
    }

    private static long epochs(GenerationStatus held) {
        return held.getHead().getEpoch() - held.getOldest().getEpoch() + 1;
    }

    private static PartyWarning warning(NodeStatus node, GenerationStatus held) {
        return PartyWarning.newBuilder()
                .setKind(PartyWarning.Kind.WINDOW_SHORTENED)
                .setSubject(node.getNodeId())
                .setDescription("Node %s keeps %d of %d epochs, because their deltas exceed its 'windowMemory'."
                        .formatted(node.getNodeId(), epochs(held), node.getWindowEpochs()))
                .setAdvice(
                        "Raise that setting and the node's heap. Reads of 'finalized' need up to 96 epochs, and a reorg"
                                + " deeper than the window stalls the head.")
                .build();
    }
}
