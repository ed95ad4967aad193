package org.morphogen.coordinator.generation.records;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Set;
import java.util.TreeSet;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/**
 * The record in ZooKeeper of what administrators want.
 *
 * @param drained ids of the nodes that are to hold nothing, so that they can be switched off
 * @param approved ids of the nodes that may hold something, where administrators decide that
 * @param renewAt number of the block from whose state the next generation is to be built; 0 if nobody has named one
 * @param rolling number of the generation that takes the place of the one before replica by replica; 0 if there is none
 * @param pausing number of the generation for which the party may stop answering, so that nodes have room; 0 if there
 *     is none
 */
public record GoalRecord(
        Set<String> drained,
        @JsonSetter(nulls = Nulls.AS_EMPTY) Set<String> approved,
        long renewAt,
        long rolling,
        long pausing) {
    /** Every node is in use, and generations are renewed when their snapshots say so. */
    public static final GoalRecord NONE = new GoalRecord(Set.of(), Set.of(), 0, 0, 0);

    private static final RecordCodec<GoalRecord> CODEC = new RecordCodec<>(GoalRecord.class);

    public GoalRecord {
        drained = Set.copyOf(drained);
        approved = Set.copyOf(approved);
    }

    /** Returns the record as a coordinator's copy of ZooKeeper's contents has it. */
    public static GoalRecord in(ZooKeeperMirror mirror, ClusterPaths paths) {
        return mirror.read(paths.goal(), CODEC).orElse(NONE);
    }

    /** Returns the goal with one more node drained, or without it. */
    public GoalRecord withDrained(String node, boolean draining) {
        Set<String> changed = new TreeSet<>(drained);
        if (draining) {
            changed.add(node);
        } else {
            changed.remove(node);
        }
        return new GoalRecord(changed, approved, renewAt, rolling, pausing);
    }

    /** Returns the goal with another block for the next renewal. */
    public GoalRecord renewingAt(long block) {
        return new GoalRecord(drained, approved, block, rolling, pausing);
    }

    /** Returns the goal with these nodes approved, and no others. */
    public GoalRecord withApproved(Set<String> nodes) {
        return new GoalRecord(drained, nodes, renewAt, rolling, pausing);
    }

    /** Returns the goal with another generation that takes the place of the one before replica by replica. */
    public GoalRecord rollingTo(long generation) {
        return new GoalRecord(drained, approved, renewAt, generation, pausing);
    }

    /** Returns the goal without generations that take the place of others. */
    GoalRecord withoutSwitch() {
        return new GoalRecord(drained, approved, renewAt, 0, 0);
    }

    /** Returns the goal with another generation for which the party may stop answering. */
    public GoalRecord pausingFor(long generation) {
        return new GoalRecord(drained, approved, renewAt, rolling, generation);
    }
}
