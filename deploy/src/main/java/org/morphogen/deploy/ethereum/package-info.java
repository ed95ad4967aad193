/** Runs a real execution client on this machine, which starts from mainnet's genesis state. */
@NullMarked
package org.morphogen.deploy.ethereum;

import org.jspecify.annotations.NullMarked;
