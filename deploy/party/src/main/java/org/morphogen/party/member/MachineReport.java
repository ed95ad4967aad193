package org.morphogen.party.member;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;

/** Describes a party's machines, and what it survives. */
record MachineReport(Observation party) {

    MachineList list() {
        Roster roster = party.roster();
        return MachineList.newBuilder()
                .addAllMachines(roster.members().stream().map(this::machine).toList())
                .setName(roster.name())
                .setReplicas(roster.replicas())
                .addAllNodeIds(roster.nodeIds())
                .setSurvives(survives())
                .build();
    }

    private MachineInfo machine(Member machine) {
        long bytes =
                party.nodes().stream().mapToLong(NodeInfo::getMemoryUsedBytes).sum();
        long own = party.node(machine).map(NodeInfo::getMemoryUsedBytes).orElse(0L);
        return MachineInfo.newBuilder()
                .setName(machine.getName())
                .setHost(machine.getHost())
                .setNodeId(Roster.nodeId(machine))
                .setState(state(machine))
                .addAllRoles(roles(machine))
                .setRelease(party.greeting(machine).map(Greeting::getRelease).orElse(""))
                .setRoomBytes(machine.getRoomBytes())
                .setSharePercent((int) Math.round(100.0 * own / Math.max(1, bytes)))
                .build();
    }

    private MachineInfo.State state(Member machine) {
        if (Roster.isLeaving(machine)) {
            return MachineInfo.State.LEAVING;
        }
        if (party.isAway(machine)) {
            return MachineInfo.State.AWAY;
        }
        return machine.getState() == Member.State.ACTIVE ? MachineInfo.State.UP : MachineInfo.State.JOINING;
    }

    private List<String> roles(Member machine) {
        List<String> roles = new ArrayList<>();
        if (party.leads(machine) || party.roster().coordinators().contains(machine)) {
            roles.add(party.leads(machine) ? "leader" : "coordinator");
        }
        Optional.ofNullable(party.layout()
                        .orElse(EnsembleLayout.wantedBy(party.roster()))
                        .votes()
                        .get(machine.getNumber()))
                .ifPresent(votes -> roles.add(votes ? "voter" : "observer"));
        roles.add("node");
        return roles;
    }

    private String survives() {
        Roster roster = party.roster();
        List<Member> active = roster.active();
        if (active.size() <= 1) {
            return "The party has one machine, and is down whenever that is.";
        }
        if (roster.replicas() == 1) {
            return "The party keeps one replica, "
                    + (roster.holds(2) ? "as coordinator.replicas says" : "since its memory holds no second")
                    + ". It is down while any machine is.";
        }
        String when = isSettled()
                ? "It survives"
                : "Once all machines are up, and have copied their rows and the snapshot, it will survive";
        String risk =
                active.stream().anyMatch(party::isAway) ? "With a machine away, a further loss may stop it. " : "";
        return "The party keeps " + roster.replicas() + " replicas. " + risk + when
                + (active.size() > 2
                        ? " the loss of any one machine."
                        : " the loss of %s. Without %s it serves its last block, which wallets accept for two minutes."
                                .formatted(
                                        active.getLast().getName(),
                                        active.getFirst().getName()));
    }

    private boolean isSettled() {
        Roster roster = party.roster();
        return party.hasWantedLayout()
                && roster.active().stream().noneMatch(party::isAway)
                && roster.coordinators().stream().allMatch(party::hasSnapshot)
                && party.isHeldBy(roster.active(), roster.replicas());
    }
}
