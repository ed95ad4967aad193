/** The party's condition: its problems, when they began, and what its operator should do. */
@NullMarked
package org.morphogen.coordinator.health.condition;

import org.jspecify.annotations.NullMarked;
