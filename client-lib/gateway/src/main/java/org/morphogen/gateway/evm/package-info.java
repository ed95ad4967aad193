/** The EVM of client-lib/typescript, in a child process. */
@NullMarked
package org.morphogen.gateway.evm;

import org.jspecify.annotations.NullMarked;
