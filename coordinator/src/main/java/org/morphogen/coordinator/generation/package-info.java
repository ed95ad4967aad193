/**
 * Generations, from their publication to their retirement. This package has what all parts of that work share: the
 * state of the cluster, and a leader's surroundings and timings.
 */
@NullMarked
package org.morphogen.coordinator.generation;

import org.jspecify.annotations.NullMarked;
