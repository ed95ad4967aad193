package org.morphogen.client.internal.view;

import org.morphogen.transport.Endpoint;

/**
 * A node to which a shard is assigned.
 *
 * @param endpoint endpoint of the node's query service
 * @param ready whether the node is alive and holds all chunks of the shard
 * @param lanes whether it takes queries with lanes
 * @param folds whether it takes queries with folds
 */
public record ShardReplica(String nodeId, Endpoint endpoint, boolean ready, boolean lanes, boolean folds) {}
