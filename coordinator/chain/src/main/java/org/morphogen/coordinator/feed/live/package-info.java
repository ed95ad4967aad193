/** Follows the chain of an execution client, by access lists where there are any and else by traces. */
@NullMarked
package org.morphogen.coordinator.feed.live;

import org.jspecify.annotations.NullMarked;
