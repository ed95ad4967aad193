/** Measures what a party on default settings writes and keeps while it follows days of blocks. */
@NullMarked
package org.morphogen.bench.endurance;

import org.jspecify.annotations.NullMarked;
