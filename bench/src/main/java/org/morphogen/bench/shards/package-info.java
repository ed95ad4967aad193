/** Measures how a party's reads gain from further nodes, and what that costs its clients. */
@NullMarked
package org.morphogen.bench.shards;

import org.jspecify.annotations.NullMarked;
