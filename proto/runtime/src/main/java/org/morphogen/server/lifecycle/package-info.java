/** Starting and stopping a process's parts and background tasks. */
@NullMarked
package org.morphogen.server.lifecycle;

import org.jspecify.annotations.NullMarked;
