/** The light client Helios as a source of headers. */
@NullMarked
package org.morphogen.gateway.helios;

import org.jspecify.annotations.NullMarked;
