/** Turns the chain's blocks into epochs, and keeps and serves those blocks. */
@NullMarked
package org.morphogen.coordinator.following;

import org.jspecify.annotations.NullMarked;
