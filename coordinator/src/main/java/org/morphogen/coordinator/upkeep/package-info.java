/** Makes new snapshots from the served rows: for backups, renewals and a party that joins. */
@NullMarked
package org.morphogen.coordinator.upkeep;

import org.jspecify.annotations.NullMarked;
