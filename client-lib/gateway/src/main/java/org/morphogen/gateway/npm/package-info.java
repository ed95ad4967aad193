/** Installs npm packages, and runs scripts in Node.js subprocesses. */
@NullMarked
package org.morphogen.gateway.npm;

import org.jspecify.annotations.NullMarked;
