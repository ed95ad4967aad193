/** Brings a party back after a loss: from what its nodes hold, from its snapshot, from a backup, or from the other party. */
@NullMarked
package org.morphogen.coordinator.upkeep.recovery;

import org.jspecify.annotations.NullMarked;
