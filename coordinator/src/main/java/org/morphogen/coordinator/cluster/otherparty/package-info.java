/** Reads the other party's cluster view, which is public. */
@NullMarked
package org.morphogen.coordinator.cluster.otherparty;

import org.jspecify.annotations.NullMarked;
