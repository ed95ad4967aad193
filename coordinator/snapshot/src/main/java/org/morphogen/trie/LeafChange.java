package org.morphogen.trie;

import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * A leaf that a block adds, changes or removes.
 *
 * @param key the leaf's hashed key
 * @param value the stored value after the block, or empty if the leaf is gone
 */
public record LeafChange(Bytes32 key, Optional<byte[]> value) {}
