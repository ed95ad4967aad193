/** Installs pinned npm packages at run time. */
@NullMarked
package org.morphogen.gateway.npm;

import org.jspecify.annotations.NullMarked;
