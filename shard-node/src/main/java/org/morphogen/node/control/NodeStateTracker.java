package org.morphogen.node.control;

import java.util.List;
import org.morphogen.node.generation.GenerationProgress;
import org.morphogen.node.generation.HeldGenerations;

/**
 * Determines the node's state: starting, running or stopping, and while it runs how far its generations are loaded.
 * Thread-safe.
 */
public final class NodeStateTracker {
    private final HeldGenerations generations;
    private volatile Phase phase = Phase.STARTING;

    private enum Phase {
        STARTING,
        RUNNING,
        STOPPING
    }

    /** Starts in the state STARTING. */
    public NodeStateTracker(HeldGenerations generations) {
        this.generations = generations;
    }

    /** Marks the node as running. Call it once the node's services accept calls. */
    public void running() {
        phase = Phase.RUNNING;
    }

    /** Marks the node as stopping, so that this is its state from now on. */
    public void stopping() {
        phase = Phase.STOPPING;
    }

    public NodeState state() {
        return switch (phase) {
            case STARTING -> NodeState.STARTING;
            case STOPPING -> NodeState.STOPPING;
            case RUNNING -> generations.fault().isPresent() ? NodeState.DEGRADED : running(generations.progress());
        };
    }

    /**
     * Returns whether the node answers for what it has. While it loads a new generation it still answers for the one before; a
     * node without any rows waits to get some.
     */
    public boolean isReady() {
        List<GenerationProgress> held = generations.progress();
        return phase == Phase.RUNNING
                && generations.fault().isEmpty()
                && (held.isEmpty() || held.stream().anyMatch(GenerationProgress::complete));
    }

    private static NodeState running(List<GenerationProgress> generations) {
        if (generations.isEmpty()) {
            return NodeState.EMPTY;
        }
        if (generations.stream().allMatch(GenerationProgress::complete)) {
            return NodeState.READY;
        }
        return generations.stream()
                        .anyMatch(held -> !held.complete() && !held.problem().isEmpty())
                ? NodeState.DEGRADED
                : NodeState.LOADING;
    }
}
