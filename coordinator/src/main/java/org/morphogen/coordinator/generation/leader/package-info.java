/** The leader's loop: the one thread that does what is due in a term, runs commands, and writes the view. */
@NullMarked
package org.morphogen.coordinator.generation.leader;

import org.jspecify.annotations.NullMarked;
