/** Runs npm, and scripts in Node.js. */
@NullMarked
package org.morphogen.gateway.npm;

import org.jspecify.annotations.NullMarked;
