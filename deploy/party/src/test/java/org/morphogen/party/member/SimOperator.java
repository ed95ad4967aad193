package org.morphogen.party.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Member;

/** The operator of a simulated party, who repeats each command until it is taken, and follows the manual. */
final class SimOperator {

    private static final int MAX_MACHINES = 5;

    private final SimWorld world;

    /** Each returns whether it is over. */
    private final List<Predicate<SimMachine>> commands = new ArrayList<>();

    /** By each new machine, the member that has admitted it. */
    private final Map<SimMachine, SimMachine> sponsors = new HashMap<>();

    private boolean isEnrolling;

    /** The party would then give the next machine another number than the model does. */
    private boolean hasGivenUp;

    SimOperator(SimWorld world) {
        this.world = world;
    }

    boolean isDone() {
        return commands.isEmpty();
    }

    /** The operator knows which machine has been restored or has left, and gives no command there. */
    void tick() {
        world.remaining().stream().filter(this::isStranded).forEach(machine -> {
            machine.tell("is given up, since no member has heard of its enrolment");
            machine.stop();
            machine.isGone = true;
            hasGivenUp = true;
        });
        for (SimMachine console : world.remaining()) {
            if (!console.isBehind
                    && !console.isFull
                    && console.member.roster().has(console.entry)
                    && !console.zooKeeper.records.roster.hasRemoved(console.number)) {
                console.run(() -> commands.removeIf(command -> command.test(console)));
            }
        }
    }

    /** Whether the only member that knew a new machine has been removed. Its status then says to enrol it again. */
    private boolean isStranded(SimMachine machine) {
        List<SimMachine> others = world.remaining().stream()
                .filter(other -> !other.equals(machine))
                .toList();
        boolean isNew = machine.member
                .roster()
                .withCa(machine.entry.getCa())
                .filter(own -> own.getState() == Member.State.ENROLLED)
                .isPresent();
        return sponsors.containsKey(machine)
                && sponsors.get(machine).isGone
                && (isNew || isServedBy(others))
                && !others.isEmpty()
                && others.stream()
                        .allMatch(other -> other.member.roster().lacks(machine.entry)
                                && other.member.hasQuorum()
                                && !other.isBehind
                                && other.zooKeeper.records.roster.lacks(machine.entry));
    }

    private boolean isServedBy(List<SimMachine> machines) {
        return world.invariants.servesAtHead()
                && machines.containsAll(world.invariants.leader().orElseThrow().answering());
    }

    /** The new machine starts once it has an answer, and repeats a call whose answer is lost. */
    void enrol() {
        if (world.remaining().size() >= MAX_MACHINES || isEnrolling || hasGivenUp) {
            return;
        }
        isEnrolling = true;
        Member entry = Rosters.machine(world.machines.size() + 1);
        SimMachine added = new SimMachine(world, entry, Rosters.of(0));
        added.isGone = true;
        world.machines.add(added);
        commands.add(console -> {
            if (!console.member.roster().hasRemoved(added.number)) {
                if (!mayEnrol(console, entry) || !console.member.update(roster -> roster.enrol(entry))) {
                    return false;
                }
                sponsors.put(added, console);
                added.isGone = false;
                added.member.restore(console.member.roster());
                added.start();
                added.tell("enrols");
            }
            isEnrolling = false;
            return true;
        });
    }

    private static boolean mayEnrol(SimMachine console, Member entry) {
        try {
            EnrolmentEndpoint.requireAllPresent(
                    console.member.roster(),
                    entry,
                    machine -> console.member.greetings().containsKey(machine.getNumber()));
            return true;
        } catch (MorphogenException _) {
            return false;
        }
    }

    /** Removes a machine, and with {@code --force} also those that are lost for good. */
    void remove(SimMachine machine, boolean force) {
        commands.add(console -> {
            Roster roster = console.member.roster();
            if (!roster.has(machine.entry) || (!force && machine.isGone)) {
                // The command is repeated until every member knows of the removal.
                return !force
                        || world.remaining().stream()
                                .allMatch(other -> other.member.written().hasRemoved(machine.number));
            }
            List<Member> named = roster.members().stream()
                    .filter(entry ->
                            entry.getNumber() == machine.number || (force && world.machine(entry.getNumber()).isGone))
                    .toList();
            if (console.equals(machine) || !mayBegin(console, named, force)) {
                return world.remaining().equals(List.of(machine));
            }
            if (force) {
                console.tell("removes " + machine + " by force");
                console.member.change(Removals.force(named));
                named.forEach(entry -> world.machine(entry.getNumber()).isGone = true);
                return false;
            }
            return change(console, Removals.begin(named));
        });
    }

    void suspend(SimMachine machine, boolean undo) {
        commands.add(console -> machine.isGone
                || (undo
                        ? console.member.update(roster -> roster.inService(machine.entry))
                        : mayBegin(console, List.of(machine.entry), false)
                                && change(console, Removals.suspend(machine.entry))));
    }

    private static boolean mayBegin(SimMachine console, List<Member> named, boolean force) {
        try {
            new Removals(console.member.observe(Optional.empty())).requireOthersPresent(named, force);
            return true;
        } catch (MorphogenException _) {
            return false;
        }
    }

    /** Returns false without a quorum. */
    private boolean change(SimMachine console, UnaryOperator<Roster> change) {
        try {
            return console.member.update(change);
        } catch (MorphogenException refusal) {
            world.tell("The command is refused: " + refusal.getMessage());
            return true;
        }
    }
}
