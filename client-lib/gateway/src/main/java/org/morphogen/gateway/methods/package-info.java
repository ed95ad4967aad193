/** The methods of Ethereum's JSON-RPC, answered from the state, the head and the history. */
@NullMarked
package org.morphogen.gateway.methods;

import org.jspecify.annotations.NullMarked;
