/** Tests of the gateway. */
@NullMarked
package org.morphogen.gateway;

import org.jspecify.annotations.NullMarked;
