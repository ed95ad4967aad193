/** Learns what a block changed from its block access list (EIP-7928). */
@NullMarked
package org.morphogen.coordinator.feed.accesslist;

import org.jspecify.annotations.NullMarked;
