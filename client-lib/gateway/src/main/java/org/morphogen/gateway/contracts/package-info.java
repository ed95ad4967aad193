/** The list of well-known contracts that the wallet reads without PIR, and its JSON, CSV and plain text parsers. */
@NullMarked
package org.morphogen.gateway.contracts;

import org.jspecify.annotations.NullMarked;
