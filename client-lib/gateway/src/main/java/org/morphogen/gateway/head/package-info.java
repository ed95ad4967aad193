/** Tracks the chain head, and checks it against the user's light client or own node. */
@NullMarked
package org.morphogen.gateway.head;

import org.jspecify.annotations.NullMarked;
