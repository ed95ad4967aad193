/** Tests each node's answers, and compares the rows of a party's replicas, and those of both parties, by lookups of random rows. */
@NullMarked
package org.morphogen.coordinator.health.comparison;

import org.jspecify.annotations.NullMarked;
