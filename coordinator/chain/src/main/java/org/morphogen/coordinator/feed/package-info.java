/**
 * Supplies the party's leader with the blocks of the chain and what they changed: what a feed is, and which of several
 * sources is asked. The feeds themselves are in {@code live} and {@code recording}.
 */
@NullMarked
package org.morphogen.coordinator.feed;

import org.jspecify.annotations.NullMarked;
