/** Who belongs to the party, who leads it, and how chunks reach their nodes. */
@NullMarked
package org.morphogen.coordinator.cluster;

import org.jspecify.annotations.NullMarked;
