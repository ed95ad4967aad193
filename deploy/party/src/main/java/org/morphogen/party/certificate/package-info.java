/** Inspects the certificates that clients see. */
@NullMarked
package org.morphogen.party.certificate;

import org.jspecify.annotations.NullMarked;
