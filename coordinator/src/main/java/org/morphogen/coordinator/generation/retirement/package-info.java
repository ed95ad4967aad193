/** Decides which earlier generations clients still need, and retires the others. */
@NullMarked
package org.morphogen.coordinator.generation.retirement;

import org.jspecify.annotations.NullMarked;
