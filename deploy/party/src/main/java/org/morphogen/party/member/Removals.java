package org.morphogen.party.member;

import java.util.Optional;
import java.util.function.UnaryOperator;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.settings.ByteSize;

/** Decides the steps of a removal from the roster alone and what is observed, so that any member can finish one. */
record Removals(Observation party) {

    /** Returns the change that begins a removal. It fails with REQUEST_INVALID if the party cannot do without the machine. */
    static UnaryOperator<Roster> begin(Member machine, boolean force) {
        return roster -> {
            Roster next = roster.edit(machine, entry -> {
                        if (force || entry.getState() != Member.State.ABANDONED) {
                            entry.setState(force ? Member.State.ABANDONED : Member.State.LEAVING);
                        }
                    })
                    .edit(RosterRecord.Builder::clearTokens);
            long room = next.active().stream().mapToLong(Member::getRoomBytes).sum();
            long needed = next.replicas() * roster.record().getRowBytes();
            if (next.active().isEmpty()) {
                throw FailureReason.REQUEST_INVALID.because("The party would have no machine left.");
            }
            if (!roster.record().getPublished() && roster.members().getFirst().getNumber() == machine.getNumber()) {
                throw FailureReason.REQUEST_INVALID.because(
                        "Until the party serves, only that machine has its snapshot. Wait for that; if the machine is lost, set the party up again.");
            }
            if (!force && roster.record().getPublished() && room < needed) {
                throw FailureReason.REQUEST_INVALID.because(
                        "The other machines have memory for %s of the %s that the party's replicas take. Add a machine first."
                                .formatted(new ByteSize(room), new ByteSize(needed)));
            }
            return next;
        };
    }

    /** Returns what keeps a leaving member in the roster; empty if nothing does. */
    Optional<String> obstacle(Member machine) {
        Roster roster = party.roster();
        if (party.layout()
                .filter(layout -> !layout.servers().containsKey(machine.getNumber()))
                .isEmpty()) {
            return Optional.of("ZooKeeper is dropping it from the ensemble, which needs the remaining machines.");
        }
        if (machine.getState() == Member.State.ABANDONED || !roster.record().getPublished()) {
            return Optional.empty();
        }
        boolean othersServe = party.isHeldBy(roster.active(), 1);
        boolean othersHaveSnapshot = roster.active().stream().anyMatch(party::hasSnapshot);
        if (party.isAway(machine)) {
            return othersServe && othersHaveSnapshot
                    ? Optional.empty()
                    : Optional.of(
                            "It is away, and the others lack some rows or the snapshot. If it is lost for good, add --force.");
        }
        if (!othersServe
                || party.node(machine)
                        .filter(node -> node.getState() != NodeInfo.State.DRAINED)
                        .isPresent()) {
            return Optional.of("The other machines are copying its rows.");
        }
        return othersHaveSnapshot ? Optional.empty() : Optional.of("Another coordinator is copying the snapshot.");
    }

    /** Drops the members that nothing keeps. Once no ZooKeeper talks to them, replaces the join token. */
    Roster step(Roster stored, String newToken) {
        if (stored.isNewerThan(party.roster())) {
            return stored;
        }
        Roster next = stored;
        for (Member machine : stored.members()) {
            if (Roster.isLeaving(machine) && obstacle(machine).isEmpty()) {
                next = next.without(machine);
            }
        }
        int removals = next.record().getRemovedCount();
        boolean isShutOut = party.greetings().values().stream().allMatch(one -> one.getAppliedRemovals() >= removals);
        return next.record().getFinishedRemovals() < removals && isShutOut
                ? next.edit(record -> record.setFinishedRemovals(removals)
                        .setJoinToken(newToken)
                        .clearTokens())
                : next;
    }

    /** Whether this member's ZooKeeper may still talk to a removed machine, and all before it have restarted. */
    boolean isTurnToRestart(Member self) {
        int removals = party.roster().record().getRemovedCount();
        return party.greetings().entrySet().stream().allMatch(entry -> {
            Greeting one = entry.getValue();
            return entry.getKey() == self.getNumber()
                    ? one.getAppliedRemovals() < removals
                    : entry.getKey() > self.getNumber() || (one.getAppliedRemovals() >= removals && one.getHasQuorum());
        });
    }

    /** Returns what the removal of a machine still waits for; empty once it is done. */
    Optional<String> progress(Member machine) {
        RosterRecord record = party.roster().record();
        if (party.roster().has(machine)) {
            return party.roster()
                    .withCa(machine.getCa())
                    .flatMap(this::obstacle)
                    .or(() -> Optional.of("The members are dropping its CA."));
        }
        return record.getFinishedRemovals() < record.getRemovedCount()
                ? Optional.of("The ZooKeeper servers are restarting in turn.")
                : Optional.empty();
    }
}
