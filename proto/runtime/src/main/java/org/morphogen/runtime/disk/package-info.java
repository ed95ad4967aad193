/** Files and folders that survive a crash, and those for work in progress. */
@NullMarked
package org.morphogen.runtime.disk;

import org.jspecify.annotations.NullMarked;
