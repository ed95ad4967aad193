/** Finds out what clients get, by making lookups at the addresses that they are given, and how old their block is. */
@NullMarked
package org.morphogen.coordinator.health.probe;

import org.jspecify.annotations.NullMarked;
