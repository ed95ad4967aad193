package org.morphogen.trie;

/**
 * How tries are cut into pieces and read.
 *
 * @param limit the most that a group weighs
 * @param levels how many prefixes of a key, from the empty one on, are looked up at once
 */
public record TrieShape(int limit, int levels) {}
