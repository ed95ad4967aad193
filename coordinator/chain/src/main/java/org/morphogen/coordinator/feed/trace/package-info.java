/**
 * Learns what a block changed from the traces of its transactions, and asks the execution client for what they leave
 * out.
 */
@NullMarked
package org.morphogen.coordinator.feed.trace;

import org.jspecify.annotations.NullMarked;
