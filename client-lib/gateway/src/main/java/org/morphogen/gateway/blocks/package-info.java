/** Headers, blocks and receipts, each verified against a hash before anything of it is used. */
@NullMarked
package org.morphogen.gateway.blocks;

import org.jspecify.annotations.NullMarked;
