/**
 * A local Ethereum JSON-RPC endpoint for wallets. It reads state by private information retrieval (PIR) from two
 * non-colluding servers, called parties.
 */
@NullMarked
package org.morphogen.gateway;

import org.jspecify.annotations.NullMarked;
