/** Finds transactions, receipts and logs in verified blocks, so that the upstream does not learn what is looked for. */
@NullMarked
package org.morphogen.gateway.history;

import org.jspecify.annotations.NullMarked;
