/** Tracks the chain head, and checks it against the header sources that the user trusts. */
@NullMarked
package org.morphogen.gateway.head;

import org.jspecify.annotations.NullMarked;
