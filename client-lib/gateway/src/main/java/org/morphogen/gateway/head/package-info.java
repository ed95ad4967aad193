/** Which block is the latest, and on whose word. */
@NullMarked
package org.morphogen.gateway.head;

import org.jspecify.annotations.NullMarked;
