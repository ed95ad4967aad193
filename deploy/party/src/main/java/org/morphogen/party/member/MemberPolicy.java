package org.morphogen.party.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;

/**
 * Decides what a member does next. Pure: the components are all that it remembers.
 *
 * @param snapshotNanos when its coordinator last lacked nothing that another machine's had
 * @param drained the drains of this term. Each enters the audit log, and a node that is away never shows that it is drained
 */
record MemberPolicy(Member self, long snapshotNanos, List<Drain> drained) {

    /** How long a coordinator may lack what another machine's has, before it is restarted. */
    private static final Duration STUCK = Duration.ofMinutes(1);

    enum Step {
        START_COORDINATOR,
        RESTART_COORDINATOR
    }

    record Decision(List<Step> steps, MemberPolicy next) {}

    record Drain(String term, String nodeId, boolean undo) {}

    /** Returns the change by which a machine that has reached ZooKeeper begins to count. */
    UnaryOperator<Roster> arrival(UnaryOperator<Roster> ownChanges) {
        return roster -> ownChanges.apply(roster).edit(self, entry -> {
            if (entry.getState() == Member.State.ENROLLED) {
                entry.setState(Member.State.ACTIVE);
            }
        });
    }

    boolean recordsPublication(Observation party) {
        return party.leads(self) && party.status().orElseThrow().getView().hasServing();
    }

    static UnaryOperator<Roster> publication(OptionalLong servedBytes) {
        return roster ->
                roster.edit(next -> next.setPublished(true).setRowBytes(servedBytes.orElse(next.getRowBytes())));
    }

    Decision next(Observation party, long nanos) {
        if (!party.roster().has(self)) {
            return new Decision(List.of(), this);
        }
        List<Step> steps = new ArrayList<>();

        if (runsCoordinator(party.roster())) {
            steps.add(Step.START_COORDINATOR);
        }
        // A leader without the snapshot applies no blocks, and at mainnet's size its copy takes long.
        boolean lacksSnapshot = party.leads(self)
                && !party.hasSnapshot(self)
                && party.roster().members().stream().anyMatch(party::hasSnapshot);
        long snapshot = lacksSnapshot ? snapshotNanos : nanos;
        if (nanos - snapshot >= STUCK.toNanos()) {
            snapshot = nanos;
            steps.add(Step.RESTART_COORDINATOR);
        }
        return new Decision(List.copyOf(steps), new MemberPolicy(self, snapshot, drained));
    }

    /** Until the first publication, only the machine that has the snapshot may lead. */
    private boolean runsCoordinator(Roster roster) {
        Stream<Member> leaving =
                roster.members().stream().limit(Roster.COORDINATORS).filter(Roster::isHandingOver);
        return (roster.record().getPublished()
                        ? Stream.concat(roster.coordinators().stream(), leaving)
                        : roster.members().stream().limit(1))
                .anyMatch(machine -> machine.getNumber() == self.getNumber());
    }

    /** Others take over from a drained node at once, and from one that is merely away only after {@code healAfter}. */
    List<Drain> drains(Observation party) {
        if (!party.leads(self)) {
            return List.of();
        }
        PartyStatus status = party.status().orElseThrow();
        String term = status.getView().getClusterId() + " " + status.getTerm();
        Roster roster = party.roster();
        Stream<Drain> drains = Stream.concat(
                        roster.members().stream()
                                .filter(machine -> Roster.isLeaving(machine) || Roster.isSuspended(machine)),
                        roster.record().getRemovedList().stream())
                .flatMap(machine -> party.node(machine).stream())
                .filter(node -> node.getState() != NodeInfo.State.DRAINING && node.getState() != NodeInfo.State.DRAINED)
                .map(node -> new Drain(term, node.getNodeId(), false))
                .filter(drain -> !drained.contains(drain));
        Stream<Drain> returns = roster.active().stream()
                .filter(Member::getUndrain)
                .flatMap(machine -> party.node(machine).stream())
                .filter(node -> node.getState() != NodeInfo.State.GONE)
                .map(node -> new Drain(term, node.getNodeId(), true));
        return Stream.concat(drains, returns).toList();
    }

    /** Returns the change that follows the end of a drain. */
    static UnaryOperator<Roster> undrained(Drain done) {
        return roster -> roster.named(done.nodeId())
                .map(machine -> roster.edit(machine, Member.Builder::clearUndrain))
                .orElse(roster);
    }

    MemberPolicy after(Drain done) {
        Stream<Drain> earlier = drained.stream()
                .filter(drain ->
                        drain.term().equals(done.term()) && !drain.nodeId().equals(done.nodeId()));
        return new MemberPolicy(
                self, snapshotNanos, Stream.concat(earlier, Stream.of(done)).toList());
    }
}
