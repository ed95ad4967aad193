package org.morphogen.coordinator.generation.nodes;

import java.time.InstantSource;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.morphogen.coordinator.cluster.membership.NodeFault;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.protocol.v1.NodeStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the record of {@link NodeFaults} up to date. For the leader's thread only. */
public final class FaultKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(FaultKeeper.class);

    private final GenerationStore store;
    private final InstantSource clock;
    /** The nodes that have shown a cluster id. One that then lacks it has lost its folder. */
    private final Set<String> commanded = new HashSet<>();

    public FaultKeeper(GenerationStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Notes the nodes' repairs, and shuts out the faulty nodes that others cover. */
    public void step(PartyObservation now) {
        long millis = clock.millis();
        NodeFaults faults = store.faults();
        for (Map.Entry<String, NodeStatus> node : now.statuses().entrySet()) {
            NodeStatus status = node.getValue();
            boolean isEmptied = false;
            if (!status.getClusterId().isEmpty()) {
                commanded.add(node.getKey());
            } else if (status.getState() != NodeStatus.State.STARTING) {
                isEmptied = commanded.remove(node.getKey())
                        && !now.assignments().forNode(node.getKey()).isEmpty();
            }
            faults = faults.withRepairs(
                    node.getKey(),
                    isEmptied ? millis : status.getLastRepairMillis(),
                    status.getLastWrongRowsMillis(),
                    millis);
        }
        put(faults, now);
    }

    public void failedSelfTests(PartyObservation now, String nodeId) {
        put(store.faults().withFailedSelfTests(nodeId, clock.millis()), now);
    }

    /** Fails with REQUEST_INVALID if there is no such node. */
    public void readmit(PartyObservation now, String nodeId) {
        if (!store.faults().nodes().containsKey(nodeId)) {
            now.requireNode(nodeId);
        }
        put(store.faults().withReadmitted(nodeId, clock.millis()), now);
        LOG.info("Node {} is readmitted", nodeId);
    }

    private void put(NodeFaults found, PartyObservation now) {
        NodeFaults before = store.faults();
        NodeFaults next = found.withCoveredShutOut(store.view(), now.statuses().keySet());
        if (next.equals(before)) {
            return;
        }
        store.putFaults(next);
        for (String nodeId : next.faulty()) {
            NodeFault fault = next.of(nodeId);
            if (!before.of(nodeId).faulty()
                    || fault.shutOut() != before.of(nodeId).shutOut()) {
                LOG.error(
                        "Node {} {}. {}",
                        nodeId,
                        fault.evidence(),
                        fault.shutOut()
                                ? "It is shut out."
                                : "It goes on answering, since no other replica covers it.");
            }
        }
    }
}
