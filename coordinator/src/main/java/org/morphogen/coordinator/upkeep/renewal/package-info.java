/** Builds the next generation from what the party serves, without a dump, and has it served. */
@NullMarked
package org.morphogen.coordinator.upkeep.renewal;

import org.jspecify.annotations.NullMarked;
