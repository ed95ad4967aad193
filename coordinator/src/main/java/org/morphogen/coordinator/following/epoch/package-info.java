/**
 * Keeps the party's matrix up to date with the chain: turns each block into a delta, sends it to the nodes, and
 * publishes the new epoch as the head once every shard can answer it.
 */
@NullMarked
package org.morphogen.coordinator.following.epoch;

import org.jspecify.annotations.NullMarked;
