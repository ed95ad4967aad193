/** The HTTP endpoint from which monitoring reads the metrics of a node or a coordinator. */
@NullMarked
package org.morphogen.server.metrics;

import org.jspecify.annotations.NullMarked;
