/** Decides which nodes hold which chunks. */
@NullMarked
package org.morphogen.coordinator.cluster.placement;

import org.jspecify.annotations.NullMarked;
