/** Remembers which steps of a build are done. */
@NullMarked
package org.morphogen.coordinator.building.journal;

import org.jspecify.annotations.NullMarked;
