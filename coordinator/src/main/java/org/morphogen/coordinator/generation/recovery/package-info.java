/** Finds what nodes hold without a record in ZooKeeper, and rebuilds lost records from it. */
@NullMarked
package org.morphogen.coordinator.generation.recovery;

import org.jspecify.annotations.NullMarked;
