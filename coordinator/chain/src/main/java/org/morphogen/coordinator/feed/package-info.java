/**
 * Supplies the party's leader with the blocks of the chain and what they changed, from an Ethereum node or from a file
 * of recorded blocks.
 */
@NullMarked
package org.morphogen.coordinator.feed;

import org.jspecify.annotations.NullMarked;
