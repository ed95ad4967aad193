/** A party's machines as its supervisor sees them, and the steps that a member adds to a start. */
@NullMarked
package org.morphogen.party.machines;

import org.jspecify.annotations.NullMarked;
