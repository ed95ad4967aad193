/** Measures the processor time of the light client's polls. */
@NullMarked
package org.morphogen.bench.consensus;

import org.jspecify.annotations.NullMarked;
