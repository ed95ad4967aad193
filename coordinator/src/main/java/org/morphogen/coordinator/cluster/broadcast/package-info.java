/** Sends a value that changes now and then to many callers, to each as fast as it reads. */
@NullMarked
package org.morphogen.coordinator.cluster.broadcast;

import org.jspecify.annotations.NullMarked;
