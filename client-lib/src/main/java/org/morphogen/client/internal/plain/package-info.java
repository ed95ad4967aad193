/** Reads in the clear, with proofs. No private lookup passes through here, and nothing here depends on one. */
@NullMarked
package org.morphogen.client.internal.plain;

import org.jspecify.annotations.NullMarked;
