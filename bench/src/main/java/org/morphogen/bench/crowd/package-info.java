/** Measures how many wallets one party carries, by replaying a real gateway's queries. */
@NullMarked
package org.morphogen.bench.crowd;

import org.jspecify.annotations.NullMarked;
