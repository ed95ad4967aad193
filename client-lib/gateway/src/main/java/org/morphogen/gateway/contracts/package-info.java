/** The list of public contracts, and how it is read from the files that people have. */
@NullMarked
package org.morphogen.gateway.contracts;

import org.jspecify.annotations.NullMarked;
