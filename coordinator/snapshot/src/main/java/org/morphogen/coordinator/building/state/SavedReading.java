package org.morphogen.coordinator.building.state;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.trie.BuiltTrie;

/**
 * All that a {@link StateInputReader} needs to go on between two batches.
 *
 * @param files how much of each file was safe on disk by then, by name
 * @param world the state trie, once all accounts are read
 * @param storage the storage tries, once slots have come
 */
record SavedReading(
        StateBatches.Place place,
        Map<String, RecordWriter.Length> files,
        TrieAssembler.Saved accounts,
        Optional<BuiltTrie> world,
        Optional<Storage> storage) {
    /** How far the storage tries are built and compared. */
    record Storage(TrieAssembler.Saved tries, ContractRoots.Saved roots) {}

    /** Returns whether this is of the same state, and its files are still there. */
    boolean fits(StateSource source, Path folder) {
        return source.has(place.bookmark())
                && files.entrySet().stream()
                        .allMatch(file -> folder.resolve(file.getKey()).toFile().length()
                                >= file.getValue().bytes());
    }
}
