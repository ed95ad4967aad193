/** Computes which rows of a table change when a block changes some of its keys. */
@NullMarked
package org.morphogen.coordinator.following.delta;

import org.jspecify.annotations.NullMarked;
