/** The list of public contracts (those read without PIR), and its parsers for JSON, CSV and plain text. */
@NullMarked
package org.morphogen.gateway.contracts;

import org.jspecify.annotations.NullMarked;
