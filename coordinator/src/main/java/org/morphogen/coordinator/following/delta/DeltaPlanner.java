package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.RowSchema;

/**
 * Computes which rows of a table change when a block changes some of its keys. Both parties compute this independently
 * and must get the same bytes, so these rules are part of the protocol:
 *
 * <ol>
 *   <li>Keys are processed in ascending order, as unsigned bytes; a key that is a prefix of another comes first. The
 *       table has a key if, before the block, one of the key's candidate rows begins with its tag, a hash of the key, or
 *       the key is in the overflow, the list of keys without a row.
 *   <li>First, the rows of deleted keys become empty, and those of updated keys are replaced in place, also in the
 *       overflow. Then some keys of the overflow get another chance to find a row: {@value
 *       Overflow#TRIED_PER_BLOCK} of them, from number (epoch x {@value Overflow#TRIED_PER_BLOCK}) mod (length of the
 *       list) on, going round. Then new keys are inserted. Each insertion sees all changes before it.
 *   <li>If all candidate rows of a key are taken, other keys move to free one of them, along the shortest eviction path;
 *       of several, the one that {@link EvictionSearch} finds first. Each key on the path moves one step, and the
 *       inserted key takes the first place.
 *   <li>A key for which there is no such path goes to the overflow. So keys that were chosen to crowd a table stop no
 *       block. The rows that were examined for it are not examined for later keys of the block.
 *   <li>Every changed row gets the seal of its place.
 * </ol>
 *
 * <p>Needs at most 128 MiB for rows from before the block, two rows for each changed one, and some 30 MiB during a
 * search. Calls the {@link RowReader} once for all candidate rows and once for each step of the longest path. For 1,500
 * changed keys, 150 of them new, in tables of 300,000 and 3 million keys, these were on average 6 and at most 9 calls
 * at load 0.85, 9 and 14 at 0.90, 15 and 20 at 0.91. Immutable and thread-safe.
 */
public final class DeltaPlanner {
    private static final Comparator<byte[]> KEY_ORDER = Arrays::compareUnsigned;

    private final String table;
    private final TableAddressing addressing;
    private final RowSchema schema;
    private final PlanningBounds bounds;

    /** Creates a planner for the table of this name in one generation. */
    public DeltaPlanner(String table, TableAddressing addressing, RowSchema schema) {
        this(table, addressing, schema, PlanningBounds.defaults(schema.rowBytes()));
    }

    DeltaPlanner(String table, TableAddressing addressing, RowSchema schema, PlanningBounds bounds) {
        this.table = table;
        this.addressing = addressing;
        this.schema = schema;
        this.bounds = bounds;
    }

    /**
     * Plans which rows of the table change with one block.
     *
     * @param epoch number of the epoch that the block leads to
     * @param edits the changed keys in any order, each once
     * @param overflow the table's keys without a row before the block
     * @param reader reads the table's rows as they are before the block
     * @throws MorphogenException REQUEST_INVALID if a key occurs twice; INTERNAL if the new row of a key lacks the
     *     key's tag, or the reader returns the wrong number of rows or rows of the wrong width; SNAPSHOT_INVALID if the
     *     rows that were read are damaged or contradict each other, such as a key in two rows
     */
    public DeltaPlan plan(long epoch, List<RowEdit> edits, List<OverflowEntry> overflow, RowReader reader) {
        PlannedRows rows = new PlannedRows(new ParentEpochRows(reader, schema, bounds));
        OverflowingKeys overflowing = new OverflowingKeys(table, schema, addressing, overflow);
        List<LooseKey> newKeys =
                new RowEditApplier(addressing, schema.rowBytes()).apply(inKeyOrder(edits), rows, overflowing);
        List<LooseKey> inserted = new ArrayList<>(overflowing.due(epoch));
        inserted.addAll(newKeys);
        inserted.forEach(overflowing::remove);
        new KeyInserter(new EvictionSearch(addressing), bounds.prefetchRounds())
                .insert(inserted, rows)
                .forEach(overflowing::put);
        return new DeltaPlan(rows.changes(schema.seal()), overflowing.entries());
    }

    private static List<RowEdit> inKeyOrder(List<RowEdit> edits) {
        List<RowEdit> ordered = edits.stream()
                .sorted(Comparator.comparing(RowEdit::key, KEY_ORDER))
                .toList();
        for (int i = 1; i < ordered.size(); i++) {
            if (Arrays.equals(ordered.get(i - 1).key(), ordered.get(i).key())) {
                throw FailureReason.REQUEST_INVALID.because("edits: a key is given twice.");
            }
        }
        return ordered;
    }
}
