/** Reads text: tables from CSV and JSON lines, and the accounts of genesis files. */
@NullMarked
package org.morphogen.coordinator.building.input;

import org.jspecify.annotations.NullMarked;
