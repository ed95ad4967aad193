package org.morphogen.coordinator.cluster.membership;

import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The nodes that are registered in ZooKeeper: the last known state of each, and a connection for calls to it.
 * Thread-safe.
 */
public interface KnownNodes {
    /** Returns the last known state of each registered node, by node id. */
    SortedMap<String, NodeObservation> observations();

    /** Returns the connection for calls to a node; empty if the node is not registered or cannot be called. */
    Optional<NodeLink> link(String nodeId);

    /** Returns these nodes as if those with some ids, which may change, were not registered. */
    default KnownNodes without(Supplier<Set<String>> hidden) {
        KnownNodes all = this;
        return new KnownNodes() {
            @Override
            public SortedMap<String, NodeObservation> observations() {
                SortedMap<String, NodeObservation> others = new TreeMap<>(all.observations());
                others.keySet().removeAll(hidden.get());
                return others;
            }

            @Override
            public Optional<NodeLink> link(String nodeId) {
                return all.link(nodeId).filter(_ -> !hidden.get().contains(nodeId));
            }
        };
    }
}
