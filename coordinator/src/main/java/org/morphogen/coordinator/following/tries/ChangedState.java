package org.morphogen.coordinator.following.tries;

import java.util.Map;
import java.util.Set;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.PieceChange;
import org.morphogen.trie.PieceKey;

/**
 * The state after a block.
 *
 * @param root the root of the state trie
 * @param pieces the pieces of all tries that the block changes
 * @param codes hashes of the code that accounts have since this block
 */
public record ChangedState(Bytes32 root, Map<PieceKey, PieceChange> pieces, Set<Bytes32> codes) {}
