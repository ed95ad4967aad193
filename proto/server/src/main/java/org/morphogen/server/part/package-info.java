/** Parts of chunks, as the processes of a party send them to each other. */
@NullMarked
package org.morphogen.server.part;

import org.jspecify.annotations.NullMarked;
