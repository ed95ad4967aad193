/** Publishes a snapshot as a new generation: verifies, places and loads it, and serves it once it has caught up. */
@NullMarked
package org.morphogen.coordinator.generation.publication;

import org.jspecify.annotations.NullMarked;
