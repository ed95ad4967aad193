package org.morphogen.party.member;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.morphogen.protocol.v1.Member;

/** The events of which stories are made. Each fault ends after a time, but what it has destroyed stays lost. */
record SimFaults(Simulation simulation, SimWorld world) {

    SimFaults(Simulation simulation) {
        this(simulation, simulation.world);
    }

    /** Returns the story that follows from a seed. */
    static Simulation story(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean memoryForTwo = random.nextInt(3) == 0;
        SimWorld.Setup setup = new SimWorld.Setup(
                random.nextInt(1, 6),
                random.nextInt(1, 3),
                memoryForTwo,
                random.nextInt(memoryForTwo ? 2 : 1, 4),
                random.nextInt(4) == 0 ? 600 : Long.MAX_VALUE);
        Simulation simulation = new Simulation(setup, random.nextInt(4) == 0 ? 0 : random.nextInt(20_000), random);
        SimSources sources = simulation.world.sources;
        sources.hasOtherParty = random.nextBoolean();
        if (random.nextBoolean()) {
            sources.backup =
                    Optional.of(sources.snapshot(SimWorld.FIRST_BLOCK - random.nextInt(7_200), random.nextInt(5) > 0));
        }
        simulation.world.tell("other party: " + sources.hasOtherParty + ", backup: " + sources.backup);
        SimFaults faults = new SimFaults(simulation);
        Duration time = Duration.ofSeconds(10);
        for (int left = random.nextInt(1, 7); left > 0; left--) {
            simulation.after(time, faults::any);
            time = time.plus(faults.someTime().dividedBy(3));
        }
        return simulation;
    }

    /** Returns from a second to two hours, with each order of magnitude equally likely. */
    private Duration someTime() {
        return Duration.ofSeconds((long) StrictMath.pow(7_200, world.random.nextDouble()));
    }

    private SimMachine someMachine() {
        List<SimMachine> remaining = world.remaining();
        return remaining.get(world.random.nextInt(remaining.size()));
    }

    private List<SimMachine> someMachines() {
        SimMachine one = someMachine();
        return world.remaining().stream()
                .filter(machine -> machine.equals(one) || world.random.nextInt(3) == 0)
                .toList();
    }

    private void any() {
        Runnable lateDisks = () ->
                someMachines().forEach(machine -> lateDisk(machine, someTime().plusSeconds(world.random.nextInt(300))));
        List<Runnable> events = List.of(
                () -> someMachines().forEach(machine -> powerOff(machine, someTime())),
                () -> crashAtStep(someMachine(), world.random.nextInt(1, 8), someTime()),
                () -> cut(someMachine(), someMachines(), world.random.nextBoolean(), someTime()),
                lateDisks,
                lateDisks,
                lateDisks,
                () -> someMachines().forEach(this::loseRows),
                () -> damageRows(someMachine(), world.random.nextInt(SimNode.SHARDS)),
                () -> someMachines().forEach(machine -> loseSnapshots(machine, world.random.nextBoolean())),
                () -> loseRecords(world.random.nextBoolean() ? world.remaining() : someMachines()),
                () -> damageZooKeeper(someMachine()),
                () -> someMachines().forEach(this::damageRecords),
                () -> restore(someMachine(), someTime(), world.random.nextBoolean() ? Duration.ZERO : someTime()),
                () -> restore(world.remaining().getFirst(), someTime(), someTime()),
                () -> clone(someMachine(), someTime(), someTime()),
                () -> (world.random.nextBoolean() ? world.remaining() : someMachines())
                        .forEach(machine -> move(machine, someTime())),
                () -> suspend(someMachine(), someTime()),
                () -> shutOut(someMachine(), someTime(), someTime()),
                () -> fillDisk(someMachine(), world.random.nextBoolean(), someTime()),
                () -> outage(world.random.nextBoolean(), someTime()),
                () -> loseMachine(someMachine(), someTime()),
                () -> simulation.operator.remove(someMachine(), false),
                simulation.operator::enrol,
                this::renew);
        events.get(world.random.nextInt(events.size())).run();
        if (world.random.nextInt(4) == 0) {
            crashAtStep(someMachine(), world.random.nextInt(1, 12), someTime());
        }
    }

    void powerOff(SimMachine machine, Duration time) {
        machine.tell("is switched off");
        machine.stop();
        simulation.after(time, () -> powerOn(machine));
    }

    private void powerOn(SimMachine machine) {
        machine.crashAfter(0);
        if (!machine.isUp() && !machine.isGone) {
            machine.tell("starts");
            machine.start();
        }
    }

    void crashAtStep(SimMachine machine, int steps, Duration untilRestart) {
        machine.crashAfter(steps);
        simulation.after(untilRestart, () -> powerOn(machine));
    }

    void cut(SimMachine from, List<SimMachine> others, boolean bothWays, Duration time) {
        for (SimMachine to : others) {
            if (!to.equals(from)) {
                cut(from, to, time);
                if (bothWays) {
                    cut(to, from, time);
                }
            }
        }
    }

    private void cut(SimMachine from, SimMachine to, Duration time) {
        from.tell("cannot reach " + to);
        world.cut(from, to);
        simulation.after(time, () -> {
            from.tell("reaches " + to);
            world.mend(from, to);
        });
    }

    /** The node restarts on an empty folder. Its disk is mounted later, and hides what the node has written meanwhile. */
    void lateDisk(SimMachine machine, Duration time) {
        SimNode node = machine.node;
        if (node.late.isEmpty()) {
            machine.tell("starts without its node's disk");
            node.late = Optional.of(node.disk);
            node.disk = new TreeMap<>();
            node.start();
            simulation.after(time, () -> {
                machine.tell("gets its node's disk");
                node.disk = node.late.orElseThrow();
                node.late = Optional.empty();
                node.start();
            });
        }
    }

    void loseRows(SimMachine machine) {
        machine.tell("loses its node's folder");
        machine.node.disk.clear();
        machine.node.start();
    }

    void damageRows(SimMachine machine, int shard) {
        machine.tell("finds the files of shard " + shard + " damaged");
        machine.node.held().forEach(rows -> rows.sound &= ~(1 << shard));
        machine.node.start();
    }

    void loseSnapshots(SimMachine machine, boolean onlyDamaged) {
        machine.tell(onlyDamaged ? "has damaged snapshots" : "loses its snapshots");
        machine.library.replaceAll((digest, copy) -> new SimSources.Snapshot(digest, copy.block(), false));
        if (!onlyDamaged) {
            machine.library.clear();
        }
    }

    /** Otherwise the only newest records could be lost, which is more than the fault of one machine. */
    private boolean areInStep() {
        return world.remaining().stream().allMatch(machine -> machine.member.hasQuorum() && !machine.isBehind);
    }

    void damageRecords(SimMachine machine) {
        if (world.remaining().stream().noneMatch(other -> other.isBehind)) {
            machine.tell("finds ZooKeeper's records damaged");
            world.hasLostRecords = true;
            machine.zooKeeper.loseRecords();
        }
    }

    /** Copies a machine's folder, and later starts it from the copy while it is cut off for a time. */
    void restore(SimMachine machine, Duration age, Duration cutOff) {
        SimFolder copy = new SimFolder(machine);
        simulation.after(age, () -> {
            if (mayGoBack(machine)) {
                machine.tell("is restored from a copy");
                copy.restore(world);
                if (!cutOff.isZero()) {
                    cut(machine, world.machines, true, cutOff);
                }
                machine.start();
            }
        });
    }

    /** The others must have been in step, or the copy would be all that is left. */
    private boolean mayGoBack(SimMachine machine) {
        return areInStep()
                && !machine.isGone
                && !world.originals.containsKey(machine.number)
                && !machine.isFull
                && machine.node.late.isEmpty()
                && world.remaining().stream()
                        .anyMatch(other -> other.member.reminders.containsKey(machine.number)
                                && machine.member.roster().active().stream()
                                        .anyMatch(entry -> entry.getNumber() == other.number));
    }

    /** A copy starts at another address while the original is off. Later the original starts too, and greets the members. */
    void clone(SimMachine machine, Duration age, Duration untilOriginal) {
        SimFolder copy = new SimFolder(machine);
        simulation.after(age, () -> {
            if (mayGoBack(machine)) {
                machine.tell("is switched off, and its clone starts");
                SimFolder original = new SimFolder(machine);
                Member entry = machine.member.self();
                copy.restore(world);
                machine.member.moveTo(newHost());
                machine.start();
                world.originals.put(machine.number, () -> {
                    original.restore(world);
                    machine.member.moveTo(entry.getHost());
                });
                simulation.after(
                        untilOriginal,
                        () -> world.remaining().stream()
                                .filter(other -> other.isUp() && other.member.trusts(machine) && !other.equals(machine))
                                .forEach(other -> other.member.change(roster -> roster.withMove(entry))));
            }
        });
    }

    private String newHost() {
        return "10.1." + world.random.nextInt(250) + "." + world.random.nextInt(250);
    }

    void move(SimMachine machine, Duration offTime) {
        if (!machine.isFull) {
            powerOff(machine, offTime);
            machine.member.moveTo(newHost());
        }
    }

    void suspend(SimMachine machine, Duration time) {
        simulation.operator.suspend(machine, false);
        simulation.after(time, () -> simulation.operator.suspend(machine, true));
    }

    /** Removes a machine by force, which later starts again from a copy that knows nothing of that. */
    void shutOut(SimMachine machine, Duration age, Duration untilReturn) {
        SimFolder copy = new SimFolder(machine);
        simulation.after(age, () -> {
            simulation.operator.remove(machine, true);
            simulation.after(untilReturn, () -> {
                if (machine.isGone
                        && world.remaining().stream()
                                .anyMatch(other -> other.member.roster().hasRemoved(machine.number))) {
                    machine.tell("returns, although it has been removed");
                    copy.restore(world);
                    machine.start();
                }
            });
        });
    }

    void loseRecords(List<SimMachine> machines) {
        if (areInStep()) {
            world.tell(machines + " lose ZooKeeper's folder");
            world.hasLostRecords = true;
            machines.forEach(machine -> machine.zooKeeper.loseFolder());
        }
    }

    void damageZooKeeper(SimMachine machine) {
        if (areInStep()) {
            machine.tell("finds ZooKeeper's layout and epochs damaged");
            machine.zooKeeper.stop();
            machine.zooKeeper.layout = Optional.empty();
            machine.zooKeeper.hasEpochs = false;
        }
    }

    void fillDisk(SimMachine machine, boolean onlyNode, Duration time) {
        machine.tell("has a full disk" + (onlyNode ? " under its node" : ""));
        machine.node.foreignBytes += machine.node.freeBytes();
        if (!onlyNode) {
            machine.isFull = true;
            machine.zooKeeper.stop();
        }
        simulation.after(time, () -> {
            machine.tell("has room again");
            machine.node.foreignBytes = 0;
            machine.isFull = false;
        });
    }

    void outage(boolean ofBackup, Duration time) {
        String name = ofBackup ? SimSources.BACKUP : SimSources.OTHER_PARTY;
        Consumer<Integer> count =
                ofBackup ? by -> world.sources.backupOutages += by : by -> world.sources.otherPartyOutages += by;
        world.tell(name + " is down");
        count.accept(1);
        simulation.after(time, () -> {
            world.tell(name + " is back");
            count.accept(-1);
        });
    }

    void loseMachine(SimMachine machine, Duration untilRemoval) {
        if (areInStep()
                && machine.member.roster().active().stream()
                        .anyMatch(other ->
                                other.getNumber() != machine.number && !world.machine(other.getNumber()).isGone)) {
            machine.tell("is lost for good");
            machine.stop();
            machine.isGone = true;
            simulation.after(untilRemoval, () -> simulation.operator.remove(machine, true));
        }
    }

    /** Publishes a snapshot of the served block, with a pause if there is no room for both. */
    void renew() {
        world.invariants
                .leader()
                .filter(_ -> world.invariants.servesAtHead())
                .ifPresent(leader -> leader.machine.run(() -> {
                    SimSources.Snapshot snapshot = world.sources.renewed();
                    leader.machine.library.put(snapshot.digest(), snapshot);
                    leader.stage(snapshot, "renewal");
                }));
    }
}
