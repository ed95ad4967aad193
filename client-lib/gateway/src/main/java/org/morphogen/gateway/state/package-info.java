/** Reads state for wallets: bursts of waves on one clock, and values that stay proven by following block access lists. */
@NullMarked
package org.morphogen.gateway.state;

import org.jspecify.annotations.NullMarked;
