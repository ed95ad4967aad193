/** Finds rows for the items of tables whose rows hold several, and keeps those that have no row. */
@NullMarked
package org.morphogen.placing;

import org.jspecify.annotations.NullMarked;
