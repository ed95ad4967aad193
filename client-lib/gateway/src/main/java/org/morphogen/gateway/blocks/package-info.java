/** Fetches headers, blocks and receipts, and verifies each against a block hash before use. */
@NullMarked
package org.morphogen.gateway.blocks;

import org.jspecify.annotations.NullMarked;
