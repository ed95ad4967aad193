package org.morphogen.coordinator.following.tries;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.coordinator.following.delta.ParallelSteps;
import org.morphogen.coordinator.following.delta.RowReader;
import org.morphogen.epoch.Overflow;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.PieceReader;

/**
 * Reads pieces of tries from the tables that hold them, from several tables at the same time. A branch whose prefix is too
 * long for clients to look it up in rows is in the overflow, so no row is read for it.
 */
public final class TablePieces implements PieceReader {
    private final Side accounts;
    private final Side slots;

    /** The tables of the state trie, or those of all storage tries. */
    private record Side(PieceTable branches, PieceTable groups, int levels) {}

    /**
     * Creates a reader of the pieces before a block.
     *
     * @param overflow the overflow before the block
     * @param rows returns a reader of a table's rows before the block
     */
    public TablePieces(StateTries tries, Overflow overflow, Function<TableManifest, RowReader> rows) {
        this.accounts = side(tries.accounts(), overflow, rows);
        this.slots = side(tries.slots(), overflow, rows);
    }

    private static Side side(TrieTables trie, Overflow overflow, Function<TableManifest, RowReader> rows) {
        return new Side(
                table(trie.branches(), overflow, rows),
                table(trie.groups(), overflow, rows),
                trie.trie().levels());
    }

    private static PieceTable table(TableManifest table, Overflow overflow, Function<TableManifest, RowReader> rows) {
        return new PieceTable(table, overflow.of(table.name()), rows.apply(table));
    }

    @Override
    public Map<PieceKey, List<byte[]>> read(Set<PieceKey> keys) {
        Map<PieceKey, List<byte[]>> found = new HashMap<>();
        Map<PieceTable, List<PieceKey>> inRows = new HashMap<>();
        for (PieceKey key : keys) {
            Side side = key.trie().contract().isPresent() ? slots : accounts;
            boolean isBranch = key.shape() == PieceKey.Shape.BRANCH;
            if (isBranch && key.prefix().length() >= side.levels()) {
                found.put(key, side.branches().overflowing(key));
            } else {
                inRows.computeIfAbsent(isBranch ? side.branches() : side.groups(), _ -> new ArrayList<>())
                        .add(key);
            }
        }
        List<Supplier<Map<PieceKey, List<byte[]>>>> steps = new ArrayList<>();
        inRows.forEach((table, wanted) -> steps.add(() -> table.read(wanted)));
        ParallelSteps.run(steps).forEach(found::putAll);
        return found;
    }
}
