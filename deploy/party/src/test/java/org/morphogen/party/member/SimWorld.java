package org.morphogen.party.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.morphogen.coordinator.generation.records.PlacedGeneration;

/** All that exists in one simulated story: the clock, the chain, the machines and the links between them. */
final class SimWorld {

    static final long FIRST_BLOCK = 100_000;
    private static final Duration SLOT = Duration.ofSeconds(12);

    /**
     * What stays the same throughout a story.
     *
     * @param memoryForTwo whether the nodes have memory for two generations
     * @param diskGenerations for how many generations their disks have room
     * @param historyBlocks how far back the execution client can feed blocks
     */
    record Setup(int machines, int replicas, boolean memoryForTwo, int diskGenerations, long historyBlocks) {}

    /** Ends what a machine is doing, between two of its steps. */
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;

        Crash() {
            super("crash", null, false, false);
        }
    }

    private record Link(int from, int to) {}

    final Setup setup;
    final SplittableRandom random;
    final List<SimMachine> machines = new ArrayList<>();
    final SimEnsemble ensemble = new SimEnsemble(this);
    final SimSources sources = new SimSources(this);
    final SimInvariants invariants = new SimInvariants(this);

    long nanos;
    long terms;
    long lastGeneration;
    boolean hasLostRecords;

    /** Whether a folder has gone back in time. */
    boolean hasRestored;

    /** By number, what becomes of a member whose running folder turns out to be a copy. */
    final Map<Integer, Runnable> originals = new HashMap<>();

    /** The highest block that the party has served, up to which it has archived the blocks. */
    long reached = FIRST_BLOCK;

    /** What the last leader served, which coordinators remember beyond ZooKeeper. */
    Optional<PlacedGeneration> lastView = Optional.empty();

    private final List<Link> cuts = new ArrayList<>();
    private final List<String> story = new ArrayList<>();

    private long stirs;

    SimWorld(Setup setup, SplittableRandom random) {
        this.setup = setup;
        this.random = random;
    }

    long chainHead() {
        return FIRST_BLOCK + nanos / SLOT.toNanos();
    }

    /** Whether the blocks after this one can still be read. */
    boolean canFollow(long block) {
        return chainHead() - Math.max(block, reached) <= setup.historyBlocks();
    }

    boolean hasPassed(Duration period, long sinceNanos) {
        return nanos - sinceNanos >= period.toNanos();
    }

    SimMachine machine(int number) {
        return machines.get(number - 1);
    }

    SimMachine machine(String nodeId) {
        return machine(nodeId.charAt(nodeId.length() - 1) - 'a' + 1);
    }

    /** Returns the machines that are neither lost for good nor removed. */
    List<SimMachine> remaining() {
        return machines.stream().filter(machine -> !machine.isGone).toList();
    }

    /** Goes on with the other folder of this machine's member. Without one, the operator deletes the note that stops the machine. */
    void superseded(SimMachine machine) {
        machine.tell("stops, since its member has moved elsewhere");
        machine.stop();
        Optional.ofNullable(originals.remove(machine.number)).ifPresent(Runnable::run);
        machine.start();
    }

    /** Whether one machine can open a connection to another. */
    boolean reaches(SimMachine from, SimMachine to) {
        return from.isUp() && to.isUp() && (cuts.isEmpty() || !cuts.contains(new Link(from.number, to.number)));
    }

    void cut(SimMachine from, SimMachine to) {
        cuts.add(new Link(from.number, to.number));
    }

    void mend(SimMachine from, SimMachine to) {
        cuts.remove(new Link(from.number, to.number));
    }

    /** Adds a line to the story. While lines come, the clock takes short steps. */
    void tell(String what) {
        stir();
        story.add(Duration.ofNanos(nanos).toSeconds() + " s: " + what);
    }

    /** Notes that something has happened which is not worth a line. */
    void stir() {
        stirs++;
    }

    long stirs() {
        return stirs;
    }

    List<String> story() {
        return story;
    }
}
