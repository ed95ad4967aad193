/** A bounded map whose evictions tell nothing of what was read from it. */
@NullMarked
package org.morphogen.gateway.cache;

import org.jspecify.annotations.NullMarked;
