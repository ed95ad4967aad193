package org.morphogen.coordinator.cluster.membership;

import java.util.Optional;
import java.util.SortedMap;

/**
 * The nodes that are registered in ZooKeeper: the last known state of each, and a connection for calls to it.
 * Thread-safe.
 */
public interface KnownNodes {
    /** Returns the last known state of each registered node, by node id. */
    SortedMap<String, NodeObservation> observations();

    /** Returns the connection for calls to a node; empty if the node is not registered or cannot be called. */
    Optional<NodeLink> link(String nodeId);
}
