/** The HTTP endpoint from which monitoring reads the metrics of a node or a coordinator. */
@NullMarked
package org.morphogen.runtime.metrics;

import org.jspecify.annotations.NullMarked;
