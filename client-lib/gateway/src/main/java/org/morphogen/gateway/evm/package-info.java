/** Runs the TypeScript EVM of client-lib/typescript in a Node.js subprocess. */
@NullMarked
package org.morphogen.gateway.evm;

import org.jspecify.annotations.NullMarked;
