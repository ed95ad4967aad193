/** Sizes the tables of a state for its growth, and says at which load each is renewed. */
@NullMarked
package org.morphogen.coordinator.building.sizing;

import org.jspecify.annotations.NullMarked;
