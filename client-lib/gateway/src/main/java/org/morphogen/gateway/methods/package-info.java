/** The handlers of Ethereum's JSON-RPC methods: state, calls, blocks, transactions, logs and subscriptions. */
@NullMarked
package org.morphogen.gateway.methods;

import org.jspecify.annotations.NullMarked;
