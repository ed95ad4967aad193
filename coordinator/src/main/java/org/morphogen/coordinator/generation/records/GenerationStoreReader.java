package org.morphogen.coordinator.generation.records;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.morphogen.coordinator.cluster.membership.ClusterRecord;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/** Reads the party's records from ZooKeeper for a new leader. */
final class GenerationStoreReader {
    static final RecordCodec<GenerationRecord> GENERATION = new RecordCodec<>(GenerationRecord.class);
    static final RecordCodec<AssignmentRecord> ASSIGNMENT = new RecordCodec<>(AssignmentRecord.class);
    static final RecordCodec<WindowRecord> WINDOW = new RecordCodec<>(WindowRecord.class);
    static final RecordCodec<ServingRecord> SERVING = new RecordCodec<>(ServingRecord.class);
    static final RecordCodec<GoalRecord> GOAL = new RecordCodec<>(GoalRecord.class);

    private final CuratorFramework client;
    private final ClusterPaths paths;

    GenerationStoreReader(CuratorFramework client, ClusterPaths paths) {
        this.client = client;
        this.paths = paths;
    }

    Optional<ClusterRecord> cluster() {
        return read(paths.cluster()).map(bytes -> ClusterRecord.CODEC.decode(paths.cluster(), bytes));
    }

    NavigableMap<Long, GenerationRecord> generations() {
        return records(paths.generations(), GENERATION);
    }

    NavigableMap<Long, AssignmentRecord> assignments() {
        return records(paths.assignments(), ASSIGNMENT);
    }

    NavigableMap<Long, WindowRecord> windows() {
        return records(paths.windows(), WINDOW);
    }

    Optional<ServingRecord> serving() {
        return read(paths.serving()).map(bytes -> SERVING.decode(paths.serving(), bytes));
    }

    Optional<GoalRecord> goal() {
        return read(paths.goal()).map(bytes -> GOAL.decode(paths.goal(), bytes));
    }

    Optional<NodeFaults> faults() {
        return read(paths.faults()).map(bytes -> NodeFaults.CODEC.decode(paths.faults(), bytes));
    }

    /** Returns the last cluster view that a leader wrote; one of version 0 if there is none. */
    ClusterView view() {
        try {
            Optional<byte[]> bytes = read(paths.view());
            return bytes.isPresent()
                    ? ClusterView.parseFrom(bytes.get())
                    : ClusterView.newBuilder().setParty(paths.party()).build();
        } catch (InvalidProtocolBufferException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("ZooKeeper's " + paths.view() + " does not contain a valid view.")
                    .causedBy(e);
        }
    }

    private <T extends Record> NavigableMap<Long, T> records(String parent, RecordCodec<T> codec) {
        NavigableMap<Long, T> records = new TreeMap<>();
        for (String name : reading(() -> client.getChildren().forPath(parent))) {
            String path = parent + "/" + name;
            read(path).ifPresent(bytes -> records.put(number(path, name), codec.decode(path, bytes)));
        }
        return records;
    }

    private Optional<byte[]> read(String path) {
        return reading(() -> {
            try {
                return Optional.of(client.getData().forPath(path));
            } catch (KeeperException.NoNodeException e) {
                return Optional.empty();
            }
        });
    }

    private static long number(String path, String name) {
        try {
            return Long.parseLong(name);
        } catch (NumberFormatException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("ZooKeeper's " + path + " is not named by a number.")
                    .causedBy(e);
        }
    }

    private static <T> T reading(Reading<T> reading) {
        try {
            return reading.read();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unreadable(e);
        } catch (Exception e) {
            throw unreadable(e);
        }
    }

    private static MorphogenException unreadable(Exception cause) {
        return FailureReason.UNAVAILABLE
                .because("ZooKeeper could not be read: " + cause.getMessage() + ".")
                .causedBy(cause);
    }

    /** A single read from ZooKeeper. It declares {@code Exception} because Curator's methods do. */
    @FunctionalInterface
    private interface Reading<T> {
        T read() throws Exception;
    }
}
