/** Saves what the party serves to another place, day by day. */
@NullMarked
package org.morphogen.coordinator.upkeep.backup;

import org.jspecify.annotations.NullMarked;
