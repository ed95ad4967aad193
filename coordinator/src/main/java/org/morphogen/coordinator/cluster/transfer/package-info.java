/** Serves snapshot files to nodes and clients. */
@NullMarked
package org.morphogen.coordinator.cluster.transfer;

import org.jspecify.annotations.NullMarked;
