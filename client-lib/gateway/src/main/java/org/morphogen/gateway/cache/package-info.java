/** A FIFO cache, whose evictions reveal nothing about which entries were read. */
@NullMarked
package org.morphogen.gateway.cache;

import org.jspecify.annotations.NullMarked;
