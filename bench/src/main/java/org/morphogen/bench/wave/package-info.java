/** The model of a wave that all computed figures share: its messages, and what each node of a party scans for them. */
@NullMarked
package org.morphogen.bench.wave;

import org.jspecify.annotations.NullMarked;
