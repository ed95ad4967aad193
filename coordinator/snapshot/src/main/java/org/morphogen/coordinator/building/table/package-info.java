/** Turns the records of a table into sealed rows: finds a row for each, brings them there, and writes the chunks. */
@NullMarked
package org.morphogen.coordinator.building.table;

import org.jspecify.annotations.NullMarked;
