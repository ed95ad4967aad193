/** An Ethereum node's URL, the HTTP exchange with it, and its replies made fit for logs and messages. */
@NullMarked
package org.morphogen.server.ethereum;

import org.jspecify.annotations.NullMarked;
