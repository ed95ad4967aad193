/** A party that follows a real geth. */
@NullMarked
package org.morphogen.bench.geth;

import org.jspecify.annotations.NullMarked;
