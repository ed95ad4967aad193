/** An execution client's URL and replies, made fit for logs and messages. */
@NullMarked
package org.morphogen.server.ethereum;

import org.jspecify.annotations.NullMarked;
