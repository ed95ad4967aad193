/** The command {@code morphogen snapshot}, and what all commands share: output, exit codes and failure messages. */
@NullMarked
package org.morphogen.coordinator.admin.cli;

import org.jspecify.annotations.NullMarked;
