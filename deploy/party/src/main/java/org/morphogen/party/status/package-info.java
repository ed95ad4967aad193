/** Reads a party's status, and reports it to the operator and on the front page. */
@NullMarked
package org.morphogen.party.status;

import org.jspecify.annotations.NullMarked;
