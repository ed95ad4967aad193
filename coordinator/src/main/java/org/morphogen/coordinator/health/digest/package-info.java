/** Requests the digests of served chunks from every replica, so that they can be compared. */
@NullMarked
package org.morphogen.coordinator.health.digest;

import org.jspecify.annotations.NullMarked;
