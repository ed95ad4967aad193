package org.morphogen.coordinator.building.state;

import org.morphogen.hash.Bytes32;
import org.morphogen.trie.TrieCounts;

/**
 * What reading a state has found.
 *
 * @param stateRoot root of the state trie; it proves the whole state
 * @param accounts counts of the state trie
 * @param slots counts of all storage tries together
 * @param contracts number of accounts with storage
 * @param codes number of different codes that accounts have
 * @param strayContracts number of contracts whose slots were left out, since no account has them any more; geth's exports
 *     can have such slots
 */
public record StateSummary(
        Bytes32 stateRoot, TrieCounts accounts, TrieCounts slots, long contracts, long codes, long strayContracts) {}
