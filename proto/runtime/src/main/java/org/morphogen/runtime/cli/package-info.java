/** What all commands share: exit codes, output formats and the printing of failures. */
@NullMarked
package org.morphogen.runtime.cli;

import org.jspecify.annotations.NullMarked;
