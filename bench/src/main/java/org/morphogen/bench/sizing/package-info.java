/** Simulates a crowd of wallets at a server of a given speed, with the node's real scheduler on a virtual clock. */
@NullMarked
package org.morphogen.bench.sizing;

import org.jspecify.annotations.NullMarked;
