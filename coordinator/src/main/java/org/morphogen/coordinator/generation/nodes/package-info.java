/** Observes the nodes, and makes them hold the chunks that are assigned to them. */
@NullMarked
package org.morphogen.coordinator.generation.nodes;

import org.jspecify.annotations.NullMarked;
