/** Keeps a machine fit for its leader's recovery: its node, its manifests and the other party's token. */
@NullMarked
package org.morphogen.party.recovery;

import org.jspecify.annotations.NullMarked;
