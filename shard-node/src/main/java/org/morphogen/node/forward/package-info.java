/** An entry node's side of forwarding: sends subqueries to their holders, and replaces those that fail. */
@NullMarked
package org.morphogen.node.forward;

import org.jspecify.annotations.NullMarked;
