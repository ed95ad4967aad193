/** Runs a whole party as one service: sets it up, supervises its servers, and keeps its public port open. */
@NullMarked
package org.morphogen.party;

import org.jspecify.annotations.NullMarked;
