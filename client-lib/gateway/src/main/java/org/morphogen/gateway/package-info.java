/** A local Ethereum JSON-RPC endpoint for wallets, which reads state privately from two PIR servers (the parties). */
@NullMarked
package org.morphogen.gateway;

import org.jspecify.annotations.NullMarked;
