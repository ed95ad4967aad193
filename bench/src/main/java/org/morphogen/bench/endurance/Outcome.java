package org.morphogen.bench.endurance;

import java.util.List;

/**
 * What an endurance run has found.
 *
 * @param events what the party reported, and how long its steps took, each with the block at which it was first seen
 * @param faults likewise, what must not happen
 */
public record Outcome(
        List<Sample> samples, List<Restart> restarts, long rightReads, List<String> events, List<String> faults) {
    public static final String NODE = "node";
    public static final String ZOOKEEPER = "zookeeper";

    /**
     * A restart of the node, until it has taken the next block.
     *
     * @param how in which way the node was ended
     */
    public record Restart(String how, double seconds, long readBytes, long rowBytes, long logBytes) {}
}
