/**
 * The benchmark of the time from a new block at the execution client to the party's head, with generated blocks and
 * real processes.
 */
@NullMarked
package org.morphogen.bench.follow;

import org.jspecify.annotations.NullMarked;
