/** Keeps what blocks changed, and gives it to the party's followers and to other coordinators. */
@NullMarked
package org.morphogen.coordinator.following.archive;

import org.jspecify.annotations.NullMarked;
