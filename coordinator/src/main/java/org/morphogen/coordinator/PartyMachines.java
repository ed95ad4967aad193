package org.morphogen.coordinator;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.morphogen.protocol.v1.MachineList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a coordinator knows of the machines of a {@code morphogen party}, from the roster in ZooKeeper. Thread-safe. */
final class PartyMachines {

    private static final Logger LOG = LoggerFactory.getLogger(PartyMachines.class);

    private final int configuredReplicas;
    private final CompletableFuture<Boolean> known = new CompletableFuture<>();

    /** It outlasts a loss of ZooKeeper's data, which must not change the number of replicas. */
    private volatile MachineList last = MachineList.getDefaultInstance();

    PartyMachines(int configuredReplicas, boolean isSupervised) {
        this.configuredReplicas = configuredReplicas;
        if (!isSupervised) {
            known.complete(true);
        }
    }

    void learn(byte[] znode) {
        try {
            MachineList list = MachineList.parseFrom(znode);
            if (list.getMachinesCount() > 0) {
                last = list;
                known.complete(true);
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("Skipping a malformed list of machines: {}", e.getMessage());
        }
    }

    /** Runs an action once the roster has been read, or at once in a cluster of one's own. */
    void whenKnown(Runnable action) {
        var _ = known.thenRun(action);
    }

    Optional<MachineList> list() {
        return Optional.of(last).filter(list -> list.getMachinesCount() > 0);
    }

    boolean areSeveral() {
        return last.getMachinesCount() > 1;
    }

    /** Returns the ids of the nodes that the party has, which recovery waits for; none for a cluster of one's own. */
    Set<String> nodeIds() {
        return Set.copyOf(last.getNodeIdsList());
    }

    /** Whether the party is known to have served, whatever ZooKeeper's records of generations say. */
    boolean hasPublished() {
        return last.getPublished();
    }

    int replicas() {
        int wanted = last.getReplicas();
        return wanted > 0 ? wanted : configuredReplicas;
    }
}
