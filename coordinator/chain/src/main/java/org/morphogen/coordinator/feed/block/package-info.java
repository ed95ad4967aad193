/** A block's header, and all that the block changed. */
@NullMarked
package org.morphogen.coordinator.feed.block;

import org.jspecify.annotations.NullMarked;
