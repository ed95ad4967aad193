package org.morphogen.party.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Member;

/** The operator of a simulated party, who repeats each command until it is taken, and follows the manual. */
final class SimOperator {

    private static final int MAX_MACHINES = 5;
    private static final Duration BEFORE_REFOUNDING = Duration.ofMinutes(5);

    private final SimWorld world;

    /** Each returns whether it is over. */
    private final List<Predicate<SimMachine>> commands = new ArrayList<>();

    private long quorumNanos;

    SimOperator(SimWorld world) {
        this.world = world;
    }

    boolean isDone() {
        return commands.isEmpty();
    }

    void tick() {
        Optional<SimMachine> console = world.machines.stream()
                .filter(machine -> machine.zooKeeper.quorum.isPresent())
                .findFirst();
        if (console.isPresent()) {
            quorumNanos = world.nanos;
            console.get().run(() -> commands.removeIf(command -> command.test(console.get())));
            world.invariants.leader().ifPresent(this::repair);
        } else if (world.hasPassed(BEFORE_REFOUNDING, quorumNanos)) {
            refound();
        }
    }

    /** Mends what CANNOT_HEAL names, where that is a machine that runs. */
    private void repair(SimLeader leader) {
        for (SimMachine machine : world.remaining()) {
            // If the voters have lost their folders, a server that has kept its own is ahead of their epochs, and
            // cannot follow.
            if (machine.zooKeeper.epoch > leader.machine.zooKeeper.epoch
                    && reports(leader, machine.node.id + " is away")) {
                machine.tell("has its ZooKeeper's folder deleted");
                machine.zooKeeper.loseFolder();
            }
            // Refounding keeps a machine that was leaving, but does not end its drain.
            if (reports(leader, "could not be published")
                    && leader.records.roster.active().contains(machine.entry)
                    && leader.records.drained.remove(machine.node.id)) {
                machine.tell("has its drain undone");
            }
        }
    }

    private static boolean reports(SimLeader leader, String cause) {
        return leader.coordinator.problems().stream()
                .anyMatch(problem -> problem.getDescription().contains(cause));
    }

    void enrol() {
        commands.add(console -> {
            enrol(console);
            return true;
        });
    }

    private void enrol(SimMachine console) {
        if (world.remaining().size() < MAX_MACHINES) {
            Member entry = Rosters.machine(world.machines.size() + 1);
            // The new machine exists before the call, and repeats a call whose answer is lost.
            Roster enrolled = Ensemble.changed(
                    console.member.roster(), console.zooKeeper.records.roster, roster -> roster.enrol(entry));
            SimMachine added = new SimMachine(world, entry, enrolled);
            world.machines.add(added);
            added.start();
            added.tell("enrols");
            console.run(() -> console.member.update(roster -> roster.enrol(entry)));
        }
    }

    /** Removes a machine, with {@code --force} if it is lost for good. */
    void remove(SimMachine machine) {
        commands.add(console -> {
            try {
                return console.member.update(Removals.begin(machine.entry, machine.isGone));
            } catch (MorphogenException refusal) {
                world.tell("The removal of " + machine + " is refused: " + refusal.getMessage());
                // A lost machine that is the last one to stay can go only once another has been added.
                if (machine.isGone
                        && console.zooKeeper.records.roster.members().stream()
                                .noneMatch(entry -> entry.getState() == Member.State.ENROLLED)) {
                    enrol(console);
                }
                return !machine.isGone;
            }
        });
    }

    /** The command is refused unless every member either answers without a quorum, or is named as lost. */
    private void refound() {
        List<SimMachine> remaining = world.remaining();
        remaining.stream()
                .max(Comparator.comparingLong(machine -> machine.zooKeeper.zxid))
                .filter(console -> remaining.stream()
                        .allMatch(other ->
                                !other.isFull && world.reaches(console, other) && world.reaches(other, console)))
                .ifPresent(console -> {
                    quorumNanos = world.nanos;
                    console.tell("gets the command to refound");
                    console.run(() -> console.member.found(console.member.roster().members().stream()
                            .filter(entry -> world.machine(entry.getNumber()).isGone)
                            .toList()));
                });
    }
}
