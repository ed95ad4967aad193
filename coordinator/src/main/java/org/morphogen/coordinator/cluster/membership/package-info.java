/** The registered nodes and coordinators, and the status that the nodes report. */
@NullMarked
package org.morphogen.coordinator.cluster.membership;

import org.jspecify.annotations.NullMarked;
