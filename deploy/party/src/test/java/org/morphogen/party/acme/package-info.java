@NullMarked
package org.morphogen.party.acme;

import org.jspecify.annotations.NullMarked;
