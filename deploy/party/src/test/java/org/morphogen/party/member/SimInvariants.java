package org.morphogen.party.member;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.coordinator.generation.records.PlacedGeneration;
import org.morphogen.coordinator.upkeep.recovery.RecoveryStep;
import org.morphogen.protocol.v1.RosterRecord;

/** What must hold in every story. It judges by the model's disks and links, and never by what the product derives from them. */
final class SimInvariants {

    /** Loading, an election and the commands take less than this. */
    private static final Duration RETURN = Duration.ofMinutes(5);

    private final SimWorld world;

    /** Each generation that has been served, as it was last. */
    private final Map<Long, PlacedGeneration> served = new TreeMap<>();

    private final Set<Long> verified = new HashSet<>();
    private final Map<String, RosterRecord> rosters = new HashMap<>();
    private long upToDateNanos;

    SimInvariants(SimWorld world) {
        this.world = world;
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    void served(PlacedGeneration now) {
        served.put(now.generation(), now);
        world.reached = Math.max(world.reached, now.block());
    }

    void verified(long generation) {
        verified.add(generation);
    }

    void adopted(Roster roster) {
        require(
                rosters.computeIfAbsent(roster.toString(), _ -> roster.record()).equals(roster.record()),
                "Two rosters have the same version.");
    }

    /** No sound row is deleted. A generation that has never been served is only a copy of its snapshot. */
    void deleting(SimMachine machine, SimNode.Rows rows, boolean forRoom, Runnable deletion) {
        PlacedGeneration last = served.get(rows.generation);
        boolean isSound = last != null && rows.soundAt(last.block()) != 0 && isWhole(last, true);
        deletion.run();
        if (last == null || !isSound) {
            return;
        }
        boolean isReplaced =
                world.lastView.filter(now -> now.block() >= last.block() && isWhole(now, false)).isPresent();
        boolean isForced = forRoom
                && !world.setup.diskForTwo()
                && machine.node.held().stream().anyMatch(other -> verified.contains(other.generation));
        boolean isMoved = world.lastView.equals(Optional.of(last)) && isWhole(last, true);
        require(isReplaced || isForced || isMoved, "Sound rows have been deleted.");
    }

    private boolean isWhole(PlacedGeneration generation, boolean withLateDisks) {
        int shards = 0;
        for (SimMachine machine : world.remaining()) {
            shards |= sound(machine.node.disk, generation);
            if (withLateDisks && machine.node.late.isPresent()) {
                shards |= sound(machine.node.late.get(), generation);
            }
        }
        return shards == SimNode.ALL;
    }

    private static int sound(Map<Long, SimNode.Rows> disk, PlacedGeneration generation) {
        SimNode.Rows rows = disk.get(generation.generation());
        return rows == null ? 0 : rows.soundAt(generation.block());
    }

    /** No recovery begins while a placed node is merely away. */
    void starting(SimMachine leader, RecoveryStep step) {
        if (step instanceof RecoveryStep.Fetch || step instanceof RecoveryStep.Publish) {
            List<SimMachine> answering = SimLeader.answering(world, leader);
            served.values().stream()
                    .max(Comparator.comparingLong(PlacedGeneration::block))
                    .ifPresent(newest -> require(
                            newest.nodeIds().map(world::machine).allMatch(one -> one.isGone || answering.contains(one)),
                            "A recovery has begun while a node is merely away."));
        }
    }

    /** Checks what must hold after every tick. */
    void check() {
        require(
                world.ensemble.quorums.stream()
                                .filter(quorum -> quorum.servers.contains(quorum.leader))
                                .map(quorum -> quorum.records().roster.record())
                                .distinct()
                                .count()
                        <= 1,
                "Two quorums have different rosters.");
        if (!leader().map(this::ignoresNewerRows).orElse(false)) {
            upToDateNanos = world.nanos;
        }
        require(
                !world.hasPassed(RETURN, upToDateNanos),
                "The newest rows are whole again, but the party does not go on from their block.");
    }

    private boolean ignoresNewerRows(SimLeader leader) {
        long block = leader.records.heads.getOrDefault(leader.records.serving, 0L);
        return block < world.reached
                && leader.answering().containsAll(world.remaining())
                && world.remaining().stream().allMatch(machine -> machine.node.works())
                && served.values().stream().anyMatch(last -> last.block() == world.reached && isWhole(last, false));
    }

    Optional<SimLeader> leader() {
        return world.ensemble.quorums.stream()
                .flatMap(quorum -> quorum.term.stream())
                .filter(SimLeader::isInOffice)
                .findFirst();
    }

    boolean servesAtHead() {
        return leader().filter(leader -> leader.records.heads.getOrDefault(leader.records.serving, 0L)
                                == world.chainHead()
                        && leader.records.staging().isEmpty()
                        && SimRows.soundAt(leader.answering(), leader.records.serving, world.chainHead())
                                == SimNode.ALL)
                .isPresent();
    }

    /** Whether the leader reports CANNOT_HEAL, and in truth has neither rows nor a source. No node is away by now. */
    boolean cannotHealTruly() {
        return leader().filter(leader -> !leader.coordinator.problems().isEmpty()
                        && leader.coordinator.problems().stream()
                                .noneMatch(problem -> problem.getDescription().contains("has waited"))
                        && world.sources.usable(leader.machine).isEmpty()
                        && served.values().stream()
                                .noneMatch(last -> last.block() == world.reached
                                        && world.canFollow(last.block())
                                        && isWhole(last, false)))
                .isPresent();
    }
}
