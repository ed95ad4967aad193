/** Checks whether an execution client can feed a party, and which fork it announces. */
@NullMarked
package org.morphogen.coordinator.feed.probe;

import org.jspecify.annotations.NullMarked;
