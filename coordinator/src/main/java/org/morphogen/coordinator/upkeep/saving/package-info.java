/** Saves what a party serves as a snapshot, which can be kept, given away, or published again. */
@NullMarked
package org.morphogen.coordinator.upkeep.saving;

import org.jspecify.annotations.NullMarked;
