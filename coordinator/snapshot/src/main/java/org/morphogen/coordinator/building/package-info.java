/** Builds snapshots from account and storage data, and checks them. */
@NullMarked
package org.morphogen.coordinator.building;

import org.jspecify.annotations.NullMarked;
