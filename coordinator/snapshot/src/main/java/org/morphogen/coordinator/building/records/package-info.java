/** Keeps keys and contents on disk between the stages of a build: written in one pass, read in large blocks, sorted. */
@NullMarked
package org.morphogen.coordinator.building.records;

import org.jspecify.annotations.NullMarked;
