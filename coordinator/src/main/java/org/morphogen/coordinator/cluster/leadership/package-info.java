/** The election of the party's leader, its term, and the writes that only the leader of that term can make. */
@NullMarked
package org.morphogen.coordinator.cluster.leadership;

import org.jspecify.annotations.NullMarked;
