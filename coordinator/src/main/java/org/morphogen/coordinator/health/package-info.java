/** Finds out whether the party serves the right rows, and what is wrong with it. */
@NullMarked
package org.morphogen.coordinator.health;

import org.jspecify.annotations.NullMarked;
