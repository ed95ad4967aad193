package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;

/** Compares the supervisor's list of machines with what this coordinator sees of them. Not thread-safe. */
public final class MemberWatch {
    /** A new machine's node starts, and gets its shards, within this time. */
    private static final Duration MAX_PLACING = Duration.ofMinutes(5);

    private final Supplier<Optional<MachineList>> machines;
    private final boolean isNew;
    private final Streaks withoutSupervisor = new Streaks();
    private final Set<String> seenCoordinators = new HashSet<>();

    /** The most replicas that all shards have had, up to those that the party wants. */
    private OptionalLong hadReplicas = OptionalLong.empty();

    private Optional<Instant> growingSince = Optional.empty();

    /** @param isNew whether this coordinator has never had a view. Any other assumes that the party has had all its replicas */
    public MemberWatch(Supplier<Optional<MachineList>> machines, boolean isNew) {
        this.machines = machines;
        this.isNew = isNew;
    }

    Members update(ObservedParty party, Instant now, long poll) {
        MachineList list = machines.get().orElse(MachineList.getDefaultInstance());
        List<MachineInfo> others = list.getMachinesList().stream()
                .filter(machine -> list.getNodeIdsList().contains(machine.getNodeId()))
                .filter(machine -> !machine.getCoordinatorId().equals(party.coordinatorId()))
                .filter(machine -> !Members.isSuspended(machine))
                .toList();
        seenCoordinators.addAll(party.coordinators());
        return new Members(
                list,
                away(others, party, poll),
                others.stream()
                        .filter(machine -> lacksCoordinator(machine, party))
                        .toList(),
                growsFrom(list, party, now));
    }

    private List<MachineInfo> away(List<MachineInfo> others, ObservedParty party, long poll) {
        if (!party.zooKeeperConnected()) {
            // No supervisor can change the list without a quorum.
            return others.stream().filter(machine -> !answers(machine, party)).toList();
        }
        List<MachineInfo> listed = others.stream()
                .filter(machine -> machine.getState() == MachineInfo.State.AWAY)
                .toList();
        // A supervisor that starts has not greeted the others yet.
        Set<String> lasting = withoutSupervisor.update(
                listed.stream().map(MachineInfo::getNodeId).toList(), poll);
        return listed.stream()
                .filter(machine -> answers(machine, party)
                        ? lasting.contains(machine.getNodeId())
                        : !party.isReachedWithout(party.coordinatorId(), machine.getNodeId()))
                .toList();
    }

    private static boolean answers(MachineInfo machine, ObservedParty party) {
        return Stream.ofNullable(party.nodes().get(machine.getNodeId())).anyMatch(node -> !node.isUnreachable());
    }

    private boolean lacksCoordinator(MachineInfo machine, ObservedParty party) {
        return party.zooKeeperConnected()
                && machine.getState() == MachineInfo.State.UP
                && (machine.getRolesList().contains("coordinator")
                        || machine.getRolesList().contains("leader"))
                && seenCoordinators.contains(machine.getCoordinatorId())
                && !party.coordinators().contains(machine.getCoordinatorId());
    }

    private long growsFrom(MachineList list, ObservedParty party, Instant now) {
        if (list.getMachinesCount() == 0 || !party.view().hasServing()) {
            return 0;
        }
        long had = Math.min(
                party.replicas(),
                Math.max(ShardCheck.fewestReady(party), hadReplicas.orElse(isNew ? 1 : party.replicas())));
        hadReplicas = OptionalLong.of(had);
        growingSince = growingSince
                .or(() -> Optional.of(now))
                .filter(_ -> had < party.replicas() && list.getNodeIdsCount() >= party.replicas());
        boolean isPlaced = party.view().getServing().getShardsList().stream()
                .allMatch(shard -> shard.getReplicasCount() >= party.replicas());
        return growingSince
                        .filter(since -> isPlaced || now.isBefore(since.plus(MAX_PLACING)))
                        .isPresent()
                ? had
                : 0;
    }
}
