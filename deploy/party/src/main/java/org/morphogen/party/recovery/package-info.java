/** Brings a party back after a loss: from its own data, from a backup, or from the other party. */
@NullMarked
package org.morphogen.party.recovery;

import org.jspecify.annotations.NullMarked;
