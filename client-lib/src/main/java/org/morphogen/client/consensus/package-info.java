/** A sync-committee light client, which tells the canonical execution blocks without trust in any server. */
@NullMarked
package org.morphogen.client.consensus;

import org.jspecify.annotations.NullMarked;
