package org.morphogen.party.member;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.coordinator.generation.records.PlacedGeneration;

/**
 * Runs one story of a party on a virtual clock. The decisions are the product's; all that they act on is a model. A story is a
 * number of events, each at its time: {@link SimFaults} has them, and a test can add its own with {@link #after}.
 */
final class Simulation {

    private static final Duration SHORTEST_TICK = Duration.ofSeconds(2);
    private static final Duration LONGEST_TICK = Duration.ofMinutes(10);

    /** The party has this long to come back once the faults have ended. */
    private static final Duration TIMEOUT = Duration.ofHours(12);

    enum End {
        SERVES,
        CANNOT_HEAL
    }

    private record Event(long nanos, int order, Runnable action) {}

    final SimWorld world;
    final SimOperator operator;

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::nanos).thenComparingInt(Event::order));
    private int scheduled;

    /** Sets up a party that serves at the chain's head, from a snapshot of this age in blocks. */
    Simulation(SimWorld.Setup setup, long snapshotAge, SplittableRandom random) {
        this.world = new SimWorld(setup, random);
        this.operator = new SimOperator(world);
        world.tell(setup + ", from a snapshot of " + snapshotAge + " blocks ago");
        int ensemble = EnsembleFacts.nextEnsemble(Rosters.machine(1), 0, 0);
        Roster roster = Rosters.of(setup.machines()).edit(next -> next.setEnsemble(ensemble));
        roster.members().forEach(entry -> world.machines.add(new SimMachine(world, entry, roster)));
        SimSources.Snapshot snapshot = world.sources.snapshot(SimWorld.FIRST_BLOCK - snapshotAge, true);
        SimRecords records = new SimRecords();
        records.roster = roster;
        records.put(SimRecords.record(
                ++world.lastGeneration, GenerationState.SERVING, snapshot.digest(), snapshot.block(), ""));
        records.assignments.put(1L, SimRows.spread(1, world.machines, setup.replicas()));
        records.heads.put(1L, SimWorld.FIRST_BLOCK);
        records.serving = 1;
        PlacedGeneration served = records.served().orElseThrow();
        world.lastView = Optional.of(served);
        world.invariants.served(served);
        world.invariants.verified(1);
        for (SimMachine machine : world.machines) {
            machine.zooKeeper.found(ensemble);
            machine.zooKeeper.layout = Optional.of(EnsembleLayout.wantedBy(roster));
            machine.zooKeeper.records = records.copy();
            machine.zooKeeper.zxid = machine.zooKeeper.version;
            machine.start();
            if (roster.coordinators().contains(machine.entry)) {
                machine.library.put(snapshot.digest(), snapshot);
            }
            if (machine.node.share(served.assignment()) != 0) {
                machine.node.hold(served.record(), served.assignment(), SimWorld.FIRST_BLOCK);
                SimNode.Rows rows = machine.node.held(1).orElseThrow();
                machine.node.receive(rows, rows.wanted);
            }
        }
    }

    void after(Duration time, Runnable action) {
        events.add(new Event(world.nanos + time.toNanos(), scheduled++, action));
    }

    /** Throws an AssertionError if an invariant breaks, or the party neither comes back nor says truly why not. */
    End run() {
        long tickNanos = SHORTEST_TICK.toNanos();
        long lastEventNanos = 0;
        while (true) {
            long stirs = world.stirs();
            world.nanos = Math.min(
                    world.nanos + tickNanos,
                    events.isEmpty() ? Long.MAX_VALUE : events.element().nanos());
            tick();
            while (!events.isEmpty() && events.element().nanos() <= world.nanos) {
                events.remove().action().run();
                world.stir();
                lastEventNanos = world.nanos;
            }
            boolean isQuiet = stirs == world.stirs();
            if (isQuiet && events.isEmpty() && operator.isDone() && world.invariants.hasOneLeader()) {
                if (world.invariants.servesAtHead()) {
                    return End.SERVES;
                }
                if (world.invariants.cannotHealTruly()) {
                    return End.CANNOT_HEAL;
                }
            }
            SimInvariants.require(
                    !world.hasPassed(TIMEOUT, lastEventNanos) || !events.isEmpty(),
                    "The faults have ended, but the party has no one leader that serves or reports a true cause.");
            // While nothing happens, the clock takes ever longer steps.
            tickNanos = isQuiet ? Math.min(3 * tickNanos, LONGEST_TICK.toNanos()) : SHORTEST_TICK.toNanos();
        }
    }

    private void tick() {
        world.machines.forEach(machine -> machine.run(machine.node::tick));
        world.ensemble.tick();
        for (SimEnsemble.Quorum quorum : world.ensemble.quorums) {
            quorum.term = quorum.term.filter(SimLeader::isInOffice).or(() -> elect(quorum));
            quorum.term.ifPresent(leader -> leader.machine.run(leader::tick));
        }
        for (SimMachine machine : world.machines) {
            machine.coordinator.ifPresent(coordinator -> machine.run(coordinator::tick));
            machine.run(machine.member::tick);
            world.ensemble.endBrokenQuorums();
        }
        operator.tick();
        world.invariants.check();
    }

    private Optional<SimLeader> elect(SimEnsemble.Quorum quorum) {
        List<SimMachine> candidates = quorum.servers.stream()
                .map(server -> server.machine)
                .filter(machine -> machine.coordinator.isPresent())
                .toList();
        return candidates.isEmpty()
                ? Optional.empty()
                : Optional.of(new SimLeader(world, quorum, candidates.get(world.random.nextInt(candidates.size()))));
    }
}
