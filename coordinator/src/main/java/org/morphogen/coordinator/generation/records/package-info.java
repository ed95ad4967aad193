/** The party's records in ZooKeeper: generations, their windows and assignments, and what administrators want. */
@NullMarked
package org.morphogen.coordinator.generation.records;

import org.jspecify.annotations.NullMarked;
