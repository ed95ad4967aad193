/** Starting and stopping a process's parts and background tasks. */
@NullMarked
package org.morphogen.runtime.lifecycle;

import org.jspecify.annotations.NullMarked;
