/** The ports of a coordinator or shard node, opened and closed together. */
@NullMarked
package org.morphogen.server.listener;

import org.jspecify.annotations.NullMarked;
