/** Gives a new party its first snapshot, built or fetched, and publishes that. */
@NullMarked
package org.morphogen.party.setup;

import org.jspecify.annotations.NullMarked;
