/** Writes what blocks changed as lines of JSON, for recordings and the block archive, and replays them. */
@NullMarked
package org.morphogen.coordinator.feed.recording;

import org.jspecify.annotations.NullMarked;
