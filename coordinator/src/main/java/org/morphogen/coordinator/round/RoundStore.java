package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.morphogen.coordinator.cluster.leadership.FencedWriter;
import org.morphogen.coordinator.cluster.leadership.ZnodeWrite;
import org.morphogen.failure.FailureReason;
import org.morphogen.round.RoundId;
import org.morphogen.server.zookeeper.ClusterPaths;

/** The leader's copy of all rounds' records. Each change is in ZooKeeper before it counts here. Thread-safe. */
final class RoundStore {
    private final ClusterPaths paths;
    private final FencedWriter writer;
    private final Map<String, RoundRecord> records = new TreeMap<>();
    private EndedRounds ended = new EndedRounds(ByteString.EMPTY);

    private RoundStore(ClusterPaths paths, FencedWriter writer) {
        this.paths = paths;
        this.writer = writer;
    }

    /** Reads all records; fails with UNAVAILABLE if ZooKeeper does not answer. */
    static RoundStore open(CuratorFramework client, ClusterPaths paths, FencedWriter writer) {
        RoundStore store = new RoundStore(paths, writer);
        try {
            for (String id : children(client, paths.rounds())) {
                String path = paths.round(id);
                store.records.put(
                        id, RoundRecord.CODEC.decode(path, client.getData().forPath(path)));
            }
            if (client.checkExists().forPath(paths.endedRounds()) != null) {
                store.ended =
                        new EndedRounds(ByteString.copyFrom(client.getData().forPath(paths.endedRounds())));
            }
            return store;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Reading the records of rounds was interrupted.");
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw FailureReason.UNAVAILABLE
                    .because("The records of rounds cannot be read: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    private static List<String> children(CuratorFramework client, String path) throws Exception {
        try {
            return client.getChildren().forPath(path);
        } catch (KeeperException.NoNodeException e) {
            return List.of();
        }
    }

    /** Returns all records, also of deleted rounds that nodes may still hold. */
    synchronized List<RoundRecord> all() {
        return List.copyOf(records.values());
    }

    /** Returns the record of a round, also of a deleted one. */
    synchronized Optional<RoundRecord> record(RoundId id) {
        return Optional.ofNullable(records.get(id.toString()));
    }

    synchronized Optional<RoundRecord> find(RoundId id) {
        return record(id).filter(round -> !round.deleted());
    }

    synchronized Optional<RoundRecord> named(String name) {
        return records.values().stream()
                .filter(record -> record.name().equals(name) && !record.deleted())
                .findFirst();
    }

    /** Adds a round unless there is one of that name; returns the one that stands. */
    synchronized RoundRecord start(RoundRecord round) {
        if (ended.contains(round.roundId())
                || record(round.roundId()).filter(RoundRecord::deleted).isPresent()) {
            throw FailureReason.ROUND_UNKNOWN.because("The round with this id has ended, and ids cannot be reused.");
        }
        Optional<RoundRecord> there = named(round.name()).or(() -> find(round.roundId()));
        if (there.isPresent()) {
            return there.get();
        }
        writer.commit(List.of(ZnodeWrite.create(paths.round(round.id()), RoundRecord.CODEC.encode(round))));
        records.put(round.id(), round);
        return round;
    }

    /** Changes a round, and returns it; empty if it is not there any more. */
    synchronized Optional<RoundRecord> change(RoundId id, UnaryOperator<RoundRecord> change) {
        Optional<RoundRecord> before = find(id);
        if (before.isEmpty()) {
            return before;
        }
        RoundRecord after = change.apply(before.get());
        if (!after.equals(before.get())) {
            writer.commit(List.of(ZnodeWrite.update(paths.round(after.id()), RoundRecord.CODEC.encode(after))));
            records.put(after.id(), after);
        }
        return Optional.of(after);
    }

    synchronized void remove(RoundId id) {
        if (records.containsKey(id.toString())) {
            EndedRounds after = ended.with(id);
            writer.commit(List.of(
                    new ZnodeWrite.Delete(paths.round(id.toString())),
                    ZnodeWrite.put(
                            !ended.ids().isEmpty(),
                            paths.endedRounds(),
                            after.ids().toByteArray())));
            ended = after;
            records.remove(id.toString());
            notifyAll();
        }
    }

    /** Waits for a while until nothing is left of a round. */
    synchronized void awaitRemoved(RoundId id, long millis) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (records.containsKey(id.toString())) {
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (left <= 0) {
                return;
            }
            wait(left);
        }
    }
}
