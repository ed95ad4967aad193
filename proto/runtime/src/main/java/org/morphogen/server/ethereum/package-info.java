/** Encodes the headers of blocks, and computes the roots of their lists. */
@NullMarked
package org.morphogen.server.ethereum;

import org.jspecify.annotations.NullMarked;
