/** The identity of a party's cluster, and the header of control calls that contains it. */
@NullMarked
package org.morphogen.server.cluster;

import org.jspecify.annotations.NullMarked;
