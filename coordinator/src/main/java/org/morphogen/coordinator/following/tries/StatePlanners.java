package org.morphogen.coordinator.following.tries;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.following.delta.TablePlanner;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.trie.PieceChange;
import org.morphogen.trie.PieceKey;

/** Chooses how the tables with the state of a chain are planned. */
public final class StatePlanners {
    private StatePlanners() {}

    /**
     * Returns the planner of each table that holds pieces of tries or code, by the table's name. No code may be
     * {@linkplain #untoldCode untold}.
     */
    public static Map<String, TablePlanner> of(
            Manifest manifest, StateTries tries, ChangedState state, BlockChanges block) {
        Map<String, TablePlanner> planners = new HashMap<>();
        for (TrieTables trie : List.of(tries.accounts(), tries.slots())) {
            boolean slots = trie.trie().hasSlots();
            planners.put(
                    trie.branches().name(),
                    new BranchPlanner<>(
                            trie.branches(),
                            pieces(state, slots, PieceKey.Shape.BRANCH),
                            key -> key.prefix().length() < trie.trie().levels()));
            planners.put(
                    trie.groups().name(), new GroupPlanner(trie.groups(), pieces(state, slots, PieceKey.Shape.GROUP)));
        }
        Optional<TableManifest> code = manifest.table(StateTables.CODE);
        code.ifPresent(table -> planners.put(table.name(), new CodePlanner(table, newCodes(state, block))));
        return planners;
    }

    private static Map<PieceKey, PieceChange> pieces(ChangedState state, boolean slots, PieceKey.Shape shape) {
        Map<PieceKey, PieceChange> pieces = new HashMap<>(state.pieces());
        pieces.keySet()
                .removeIf(key -> key.shape() != shape || key.trie().contract().isPresent() != slots);
        return pieces;
    }

    /** Returns the hash of new code that the table of code needs and the feed has not told; empty if there is none. */
    public static Optional<Bytes32> untoldCode(Manifest manifest, ChangedState state, BlockChanges block) {
        Set<Bytes32> told = block.codes().stream().map(ContractCode::hash).collect(Collectors.toSet());
        return manifest.table(StateTables.CODE)
                .flatMap(_ -> state.codes().stream()
                        .filter(hash -> !told.contains(hash))
                        .findFirst());
    }

    private static List<ContractCode> newCodes(ChangedState state, BlockChanges block) {
        return block.codes().stream()
                .filter(code -> state.codes().contains(code.hash()))
                .toList();
    }
}
