package org.morphogen.node.handover;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SimulatedLeader;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.transport.Endpoint;

/**
 * A node process that copies everything from a donor, and kills itself after a certain step has occurred a number of
 * times, without another write. Arguments: the node's folder, a working folder, the seed, the addresses of the donor
 * and of the snapshot server, the step, the number of times.
 */
final class CrashMain {
    /** Exit code of a killed process. */
    static final int KILLED = 137;

    private CrashMain() {}

    public static void main(String[] args) throws InterruptedException {
        long seed = Long.parseLong(args[2]);
        SyntheticSnapshot snapshot = HandoverCrashTest.snapshot(Path.of(args[1]), seed);
        SimulatedLeader leader = new SimulatedLeader(snapshot, new SplittableRandom(seed));
        leader.blocks(CrashLeader.BLOCKS);
        CrashPointListener.Step last = CrashPointListener.Step.valueOf(args[5]);
        AtomicInteger left = new AtomicInteger(Integer.parseInt(args[6]));
        CrashPointListener watch = step -> {
            if (step == last && left.decrementAndGet() == 0) {
                Runtime.getRuntime().halt(KILLED);
            }
        };
        try (Holder node = new Holder(
                0, Path.of(args[0]), HandoverCrashTest.MEMORY, UnfinishedDiskFile::open, CrashLeader.settings(watch))) {
            node.generations().hold(1, snapshot.assignment(0, 1, Endpoint.parse(args[4])));
            new CrashLeader(leader, Endpoint.parse(args[3])).bringToHead(node);
        }
        System.exit(0);
    }
}
