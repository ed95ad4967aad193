package org.morphogen.trie;

import java.util.Arrays;
import java.util.Optional;

/**
 * What a block does to a piece.
 *
 * @param before the piece before the block; empty if it is new
 * @param after the piece after the block; empty if it is gone
 */
public record PieceChange(Optional<byte[]> before, Optional<byte[]> after) {
    /** Returns whether the piece stays as it is. */
    boolean isNone() {
        return Arrays.equals(before.orElse(null), after.orElse(null));
    }
}
