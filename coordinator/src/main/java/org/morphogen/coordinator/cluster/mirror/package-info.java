/** A read-only copy of the party's znodes that stays available while ZooKeeper is unreachable. */
@NullMarked
package org.morphogen.coordinator.cluster.mirror;

import org.jspecify.annotations.NullMarked;
