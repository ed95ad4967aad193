/** Measures how many wallets one party supports, by replaying a real gateway's queries. */
@NullMarked
package org.morphogen.bench.crowd;

import org.jspecify.annotations.NullMarked;
