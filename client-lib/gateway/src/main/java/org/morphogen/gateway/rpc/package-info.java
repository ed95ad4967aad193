/** The errors and values of Ethereum's JSON-RPC. */
@NullMarked
package org.morphogen.gateway.rpc;

import org.jspecify.annotations.NullMarked;
