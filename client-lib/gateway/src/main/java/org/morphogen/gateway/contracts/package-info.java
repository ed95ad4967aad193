/** The list of public contracts, and its JSON, CSV and plain text parsers. */
@NullMarked
package org.morphogen.gateway.contracts;

import org.jspecify.annotations.NullMarked;
