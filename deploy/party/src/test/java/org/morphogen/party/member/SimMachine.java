package org.morphogen.party.member;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.Member;

/** One simulated machine, with its four servers and its folders. */
final class SimMachine {

    final int number;
    final Member entry;
    final SimMember member;
    final SimEnsemble.Server zooKeeper;
    final SimNode node;

    /** The coordinator's snapshots by digest, each with whether its files are sound. */
    final Map<Bytes32, SimSources.Snapshot> library = new HashMap<>();

    Optional<SimCoordinator> coordinator = Optional.empty();

    /** Whether it is lost for good, or has been removed. */
    boolean isGone;

    /** Whether its folder has gone back in time, and it has not been with the party since. */
    boolean isBehind;

    /** Whether the disk with the roster and ZooKeeper's files is full. */
    boolean isFull;

    private final SimWorld world;
    private boolean isUp;
    private int stepsToCrash;

    SimMachine(SimWorld world, Member entry, Roster roster) {
        this.world = world;
        this.number = entry.getNumber();
        this.entry = entry;
        this.zooKeeper = new SimEnsemble.Server(this);
        this.member = new SimMember(world, this, roster);
        this.node = new SimNode(world, this);
    }

    boolean isUp() {
        return isUp;
    }

    void start() {
        if (!isUp) {
            isUp = true;
            node.start();
            member.start();
        }
    }

    void stop() {
        isUp = false;
        stepsToCrash = 0;
        coordinator = Optional.empty();
        zooKeeper.stop();
    }

    /** Makes the machine crash after this number of further writes or commands. */
    void crashAfter(int steps) {
        stepsToCrash = steps;
    }

    /** Marks a point between two writes or commands. */
    void step() {
        if (stepsToCrash > 0 && --stepsToCrash == 0) {
            throw new SimWorld.Crash();
        }
    }

    void run(Runnable work) {
        try {
            if (isUp) {
                work.run();
            }
        } catch (SimWorld.Crash _) {
            tell("crashes between two steps");
            stop();
        }
    }

    void tell(String what) {
        world.tell(this + " " + what);
    }

    @Override
    public String toString() {
        return "machine " + (char) ('a' + number - 1);
    }
}
