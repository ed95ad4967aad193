/** Permissions and secrets of the gateway's data directory. */
@NullMarked
package org.morphogen.gateway.disk;

import org.jspecify.annotations.NullMarked;
