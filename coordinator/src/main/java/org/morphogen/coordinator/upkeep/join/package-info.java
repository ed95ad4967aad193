/** Both sides of the fetch by which a new party gets the generation that the first one serves. */
@NullMarked
package org.morphogen.coordinator.upkeep.join;

import org.jspecify.annotations.NullMarked;
