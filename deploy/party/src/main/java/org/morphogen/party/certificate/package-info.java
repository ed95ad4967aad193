/** Issues a party's own certificates, and inspects those that clients see. */
@NullMarked
package org.morphogen.party.certificate;

import org.jspecify.annotations.NullMarked;
