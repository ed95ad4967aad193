/** Starts servers as child processes. */
@NullMarked
package org.morphogen.party.process;

import org.jspecify.annotations.NullMarked;
