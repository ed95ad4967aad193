/** Answers wallets over JSON-RPC as an Ethereum node does, with private lookups at both parties. */
@NullMarked
package org.morphogen.gateway;

import org.jspecify.annotations.NullMarked;
