/** Reads the whole state of a chain and turns it into the pieces of its tries, on all processors. */
@NullMarked
package org.morphogen.coordinator.building.state;

import org.jspecify.annotations.NullMarked;
