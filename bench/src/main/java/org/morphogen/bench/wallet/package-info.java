/** Measures a wallet's journeys through the gateway, on real contracts inside a made state. */
@NullMarked
package org.morphogen.bench.wallet;

import org.jspecify.annotations.NullMarked;
