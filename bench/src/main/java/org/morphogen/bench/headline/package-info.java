/** The benchmarks behind the README's figures, and what follows from them for the design's targets. */
@NullMarked
package org.morphogen.bench.headline;

import org.jspecify.annotations.NullMarked;
