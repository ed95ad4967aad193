package org.morphogen.coordinator.cluster.placement;

/**
 * A node that holds a shard.
 *
 * @param nodeId id of the node
 * @param endpoint address of the node when the shard was placed; the registration of a running node is more current
 */
public record ReplicaRecord(String nodeId, String endpoint) {}
