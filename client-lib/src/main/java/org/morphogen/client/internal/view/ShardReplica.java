package org.morphogen.client.internal.view;

import org.morphogen.transport.Endpoint;

/**
 * A node to which a shard is assigned.
 *
 * @param endpoint endpoint of the node's query service
 * @param ready whether the node is alive and holds all chunks of the shard
 * @param folds whether it takes queries with folds, which a GPU does not
 */
public record ShardReplica(String nodeId, Endpoint endpoint, boolean ready, boolean folds) {}
