/** Reads the whole state of a chain back out of a snapshot's own tables. */
@NullMarked
package org.morphogen.coordinator.building.readback;

import org.jspecify.annotations.NullMarked;
