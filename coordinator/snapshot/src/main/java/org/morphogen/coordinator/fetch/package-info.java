/** Takes a snapshot from a web server or a folder, and trusts only its digest. */
@NullMarked
package org.morphogen.coordinator.fetch;

import org.jspecify.annotations.NullMarked;
