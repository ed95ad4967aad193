/** Runs a party's servers and commands as child processes: their settings files, restarts, logs and public port. */
@NullMarked
package org.morphogen.party.servers;

import org.jspecify.annotations.NullMarked;
