/** What the gateway keeps on the user's disk. */
@NullMarked
package org.morphogen.gateway.disk;

import org.jspecify.annotations.NullMarked;
