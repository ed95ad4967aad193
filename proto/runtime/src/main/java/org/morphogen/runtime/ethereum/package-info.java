/** Encodes the headers of blocks, and computes the roots of their lists. */
@NullMarked
package org.morphogen.runtime.ethereum;

import org.jspecify.annotations.NullMarked;
