/** Makes JSON-RPC calls to an execution client, and reads the replies while they arrive. */
@NullMarked
package org.morphogen.coordinator.feed.rpc;

import org.jspecify.annotations.NullMarked;
