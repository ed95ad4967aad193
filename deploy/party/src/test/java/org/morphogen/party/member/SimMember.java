package org.morphogen.party.member;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;

/** A simulated supervisor. It stands in for the I/O of {@link LocalMember}, {@link MemberUpkeep} and {@link Peers}. */
final class SimMember {

    private static final Duration SILENCE = Duration.ofSeconds(10);

    private record Heard(Greeting greeting, Optional<Roster> offer, long nanos) {}

    private final SimWorld world;
    private final SimMachine machine;
    private final Member self;
    private final Map<Integer, Heard> heard = new TreeMap<>();

    private Roster written;
    private Roster roster;
    private MemberPolicy policy;
    private boolean hasArrived;
    private int startedEnsemble;
    private int appliedRemovals;

    SimMember(SimWorld world, SimMachine machine, Roster roster) {
        this.world = world;
        this.machine = machine;
        this.self = machine.entry;
        this.written = roster;
        this.roster = roster;
        this.policy = new MemberPolicy(self, world.nanos, world.nanos, List.of());
    }

    Roster roster() {
        return roster;
    }

    boolean trusts(SimMachine other) {
        return written.has(other.entry);
    }

    void start() {
        roster = written;
        policy = new MemberPolicy(self, world.nanos, world.nanos, List.of());
        hasArrived = false;
        heard.clear();
    }

    void tick() {
        if (greetAll() || !roster.has(self)) {
            machine.tell("stops, since it has been removed");
            machine.stop();
            machine.isGone = true;
            return;
        }
        if (!machine.zooKeeper.runs) {
            startZooKeeper();
        }
        Observation party = keepRoster();
        MemberPolicy.Decision decision = policy.next(party, runsOldEnsemble(), world.nanos);
        policy = decision.next();
        decision.steps().forEach(this::take);
        for (MemberPolicy.Drain drain : policy.drains(party)) {
            if (leader().filter(leader -> leader.drain(drain.nodeId())).isPresent()) {
                policy = policy.after(drain);
            }
        }
    }

    private void take(MemberPolicy.Step step) {
        switch (step) {
            case RESTART_ZOOKEEPER -> {
                machine.zooKeeper.stop();
                machine.step();
                startZooKeeper();
            }
            case START_COORDINATOR ->
                machine.coordinator = machine.coordinator.or(() -> Optional.of(new SimCoordinator(world, machine)));
            case RESTART_COORDINATOR -> machine.coordinator = Optional.of(new SimCoordinator(world, machine));
        }
    }

    /** Returns whether the others say that this machine has been removed. */
    private boolean greetAll() {
        Set<Integer> accusers = new HashSet<>();
        heard.keySet().removeIf(number -> !roster.has(world.machine(number).entry));
        for (Member entry : roster.members()) {
            SimMachine other = world.machine(entry.getNumber());
            if (other.number == machine.number || !world.reaches(machine, other)) {
                continue;
            }
            Roster theirs = other.member.roster;
            if (theirs.has(self)) {
                Optional<Roster> offer = Optional.of(theirs).filter(newer -> newer.isNewerThan(roster));
                heard.put(other.number, new Heard(other.member.greeting(), offer, world.nanos));
            } else if (theirs.record().getEnsemble() >= roster.record().getEnsemble()
                    && theirs.record().getRemovedList().stream().anyMatch(gone -> gone.getNumber() == machine.number)) {
                accusers.add(other.number);
            }
        }
        return !accusers.isEmpty() && offers().believes(accusers);
    }

    private Offers offers() {
        Map<Integer, Roster> offered = new TreeMap<>();
        heard.forEach((number, last) -> last.offer().ifPresent(offer -> offered.put(number, offer)));
        return new Offers(offered);
    }

    private Greeting greeting() {
        return Greeting.newBuilder()
                .setHasQuorum(machine.zooKeeper.quorum.isPresent())
                .setAppliedRemovals(appliedRemovals)
                .setHasSnapshot(machine.coordinator.isPresent()
                        && world.lastView
                                .filter(view -> machine.library.containsKey(
                                        view.record().digest()))
                                .isPresent())
                .build();
    }

    Map<Integer, Greeting> greetings() {
        Map<Integer, Greeting> all = new TreeMap<>();
        all.put(machine.number, greeting());
        heard.forEach((number, last) -> {
            if (!world.hasPassed(SILENCE, last.nanos()) && roster.has(world.machine(number).entry)) {
                all.put(number, last.greeting());
            }
        });
        return all;
    }

    private Observation keepRoster() {
        adopt(offers().choose(roster, machine.zooKeeper.quorum.isPresent()));
        if (machine.zooKeeper.quorum.isEmpty() || runsOldEnsemble()) {
            return observe(Optional.empty());
        }
        SimEnsemble.Quorum quorum = machine.zooKeeper.quorum.get();
        update(UnaryOperator.identity());
        EnsembleLayout present = quorum.leader.layout.orElseThrow();
        for (EnsembleLayout next : present.stepsTowards(EnsembleLayout.wantedBy(roster))) {
            machine.step();
            if (world.ensemble.reconfigure(quorum, next)) {
                break;
            }
        }
        hasArrived = hasArrived || update(policy.arrival(UnaryOperator.identity()));
        Observation party = observe(Optional.of(present));
        update(stored -> new Removals(party).step(stored, Long.toString(world.nanos)));
        if (policy.recordsPublication(party)) {
            update(MemberPolicy.publication(OptionalLong.empty()));
        }
        return new Observation(roster, party.greetings(), party.layout(), party.status(), party.nodes());
    }

    /** Returns false without a quorum. */
    boolean update(UnaryOperator<Roster> change) {
        if (machine.zooKeeper.quorum.isEmpty()) {
            return false;
        }
        SimRecords records = machine.zooKeeper.records;
        Roster next = Ensemble.changed(roster, records.roster, change);
        if (next.isNewerThan(records.roster)) {
            records.roster = next;
            machine.tell("stores " + next + " "
                    + next.members().stream()
                            .map(entry -> entry.getNumber() + " " + entry.getState())
                            .toList());
            machine.step();
        }
        adopt(next);
        return true;
    }

    private void adopt(Roster offered) {
        if (offered.isNewerThan(roster)) {
            roster = offered;
            world.invariants.adopted(offered);
        }
        if (!machine.isFull) {
            written = roster;
        }
    }

    private Optional<SimLeader> leader() {
        return machine.zooKeeper
                .quorum
                .flatMap(quorum -> quorum.term)
                .filter(leader -> leader.isInOffice() && world.reaches(machine, leader.machine));
    }

    private Observation observe(Optional<EnsembleLayout> layout) {
        Optional<SimLeader.Report> report = leader().map(SimLeader::report);
        return new Observation(
                roster,
                greetings(),
                layout,
                report.map(SimLeader.Report::status),
                report.map(SimLeader.Report::nodes).orElse(List.of()));
    }

    private boolean runsOldEnsemble() {
        return startedEnsemble < roster.record().getEnsemble();
    }

    private void startZooKeeper() {
        if (machine.isFull) {
            return;
        }
        SimEnsemble.Server server = machine.zooKeeper;
        if (server.facts().needsFounding(roster, self)) {
            found(List.of());
        }
        server.facts().guess(roster, self).ifPresent(guess -> {
            server.layout = Optional.of(guess);
            server.version = 0;
        });
        startedEnsemble = roster.record().getEnsemble();
        appliedRemovals = roster.record().getRemovedCount();
        server.runs = true;
    }

    /** Makes this machine the only voter. The roster is written first. */
    void found(List<Member> lost) {
        machine.zooKeeper.stop();
        Roster next = roster;
        for (Member gone : lost) {
            next = next.without(gone);
        }
        int number = machine.zooKeeper.facts().nextEnsemble(self, next.record().getEnsemble());
        machine.tell("founds the ensemble " + number);
        adopt(next.edit(record -> record.setEnsemble(number)).edit(self, entry -> entry.setState(Member.State.ACTIVE)));
        machine.step();
        machine.zooKeeper.found(number);
    }
}
