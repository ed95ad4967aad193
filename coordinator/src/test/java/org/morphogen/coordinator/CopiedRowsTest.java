package org.morphogen.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/** While rows are copied for the next generation, a node that others have replaced keeps its chunks. */
@Tag("slow")
class CopiedRowsTest {
    private static final ClusterPaths PATHS = new ClusterPaths(0);
    private static final RecordCodec<AssignmentRecord> ASSIGNMENT = new RecordCodec<>(AssignmentRecord.class);

    @TempDir
    Path folder;

    private TestParty party;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.writeSnapshot("first", 1);
        party.startCoordinator("c1");
        party.startNodes("n1", "n2", "n3", "n4");
        party.publish("first");
        party.awaitView("c1", view -> TestParty.ready(view).size() == 8);
        party.killCoordinator("c1");
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    void aReplacedNodeKeepsItsChunksUntilTheyAreCopied() throws Exception {
        AtomicBoolean copying = new AtomicBoolean(true);
        AtomicInteger releaseAttempts = new AtomicInteger();
        BooleanSupplier countedCopying = () -> {
            releaseAttempts.incrementAndGet();
            return copying.get();
        };
        CountDownLatch filled = new CountDownLatch(1);
        try (CuratorFramework client = party.zooKeeper().connect();
                ZooKeeperMirror mirror = new ZooKeeperMirror(client, PATHS)) {
            mirror.onFilled(filled::countDown);
            mirror.start();
            filled.await();
            try (HandmadeLeader leader = HandmadeLeader.elect(party, client, mirror, countedCopying);
                    PeriodicTask _ = PeriodicTask.start(
                            "polls", MonotonicClock.SYSTEM, Duration.ofMillis(100), leader.watch()::poll)) {
                TestParty.awaitThat(
                        "the leader to see the nodes",
                        () -> Optional.of(leader.control().commands().drain("n1", false)));
                TestParty.awaitThat(
                        "others in its place", () -> assignment(mirror).filter(now -> isFormer(now, "n1")));

                // Once the grace is over, the leader asks in every tick until it has released the chunks.
                int before = releaseAttempts.get();
                await("the leader to put off the release").until(() -> releaseAttempts.get() >= before + 3);
                assertThat(assignment(mirror))
                        .hasValueSatisfying(
                                now -> assertThat(isFormer(now, "n1")).isTrue());

                copying.set(false);
                TestParty.awaitThat(
                        "the node to be empty",
                        () -> assignment(mirror)
                                .filter(now -> now.shardsOf("n1").isEmpty()));
            }
        }
    }

    private static Optional<AssignmentRecord> assignment(ZooKeeperMirror mirror) {
        return mirror.read(PATHS.assignment(1), ASSIGNMENT);
    }

    private static boolean isFormer(AssignmentRecord assignment, String node) {
        return assignment.shards().stream()
                .flatMap(shard -> shard.former().stream())
                .anyMatch(former -> former.nodeId().equals(node));
    }
}
