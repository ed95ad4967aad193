/** Which tokens there are, and where their contracts keep balances. */
@NullMarked
package org.morphogen.gateway.tokens;

import org.jspecify.annotations.NullMarked;
