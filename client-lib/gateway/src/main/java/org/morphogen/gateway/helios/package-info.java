/** Runs the Helios light client, which tells the gateway which block headers are canonical. */
@NullMarked
package org.morphogen.gateway.helios;

import org.jspecify.annotations.NullMarked;
