/** Calls to an execution client, and JSON-RPC's form of a proof. */
@NullMarked
package org.morphogen.gateway.ethereum;

import org.jspecify.annotations.NullMarked;
