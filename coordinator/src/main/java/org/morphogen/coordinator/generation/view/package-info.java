/** The cluster view, from which clients learn what the party serves and on which nodes. */
@NullMarked
package org.morphogen.coordinator.generation.view;

import org.jspecify.annotations.NullMarked;
