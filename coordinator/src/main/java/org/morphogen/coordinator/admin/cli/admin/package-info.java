/** The admin commands, and the client with which they call coordinators. */
@NullMarked
package org.morphogen.coordinator.admin.cli.admin;

import org.jspecify.annotations.NullMarked;
