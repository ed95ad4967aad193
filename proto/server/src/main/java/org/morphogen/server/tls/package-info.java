/** Reads the certificates that other servers show. */
@NullMarked
package org.morphogen.server.tls;

import org.jspecify.annotations.NullMarked;
