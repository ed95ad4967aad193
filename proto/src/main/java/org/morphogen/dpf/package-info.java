/**
 * The distributed point function (DPF): keys and their encoding. Their expansion into selection bits, which no client needs,
 * is in the same package of the server library.
 */
@NullMarked
package org.morphogen.dpf;

import org.jspecify.annotations.NullMarked;
