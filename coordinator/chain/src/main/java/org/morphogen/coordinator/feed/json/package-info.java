/** Reads Ethereum's JSON token by token, within limits, with errors that name the invalid value. */
@NullMarked
package org.morphogen.coordinator.feed.json;

import org.jspecify.annotations.NullMarked;
