package org.morphogen.placing;

import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.epoch.Overflow;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

/**
 * Computes how a block changes a table whose rows hold several items. Both parties must get the same bytes, so these
 * rules are part of the protocol:
 *
 * <ol>
 *   <li>Some items of the overflow, those that {@link Overflow#due} chooses, are tried first, in that order. Each leaves it
 *       if one of the first two rules of {@link ItemPlacer} places it. After the first for which neither does, only the
 *       first rule is used. So items that never fit cost one search a block and change no row.
 *   <li>Changed keys are processed in ascending order, as unsigned bytes. First the items of all of them are taken out,
 *       of their rows or of the overflow.
 *   <li>Then each that stays, with its new content, returns to its row if there is room at that moment.
 *   <li>Then the others that stay are placed, and the new ones. What finds no row goes into the overflow.
 * </ol>
 *
 * <p>Immutable and thread-safe.
 */
public final class BinsPlanner {
    private static final int CACHE_BYTES = 64 << 20;

    private final TableAddressing addressing;
    private final BinsN schema;
    private final int cachedRows;

    /** Creates a planner for one table of one generation. */
    public BinsPlanner(TableAddressing addressing, BinsN schema) {
        // A cached row is there twice: as its bytes, and as its items.
        this(addressing, schema, CACHE_BYTES / (2 * schema.rowBytes()));
    }

    /**
     * Creates a planner with a cache of another size, which changes the calls to the source, not the plan.
     *
     * @param cachedRows maximum number of rows that are cached before they change
     */
    BinsPlanner(TableAddressing addressing, BinsN schema, int cachedRows) {
        this.addressing = addressing;
        this.schema = schema;
        this.cachedRows = cachedRows;
    }

    /**
     * Plans how a block changes the table. Calls the source once for the candidate rows of all changed keys, once for
     * the rows that searches look at first, and then for each further step of a search.
     *
     * @param epoch number of the epoch that the block leads to
     * @param edits the changed keys in any order, each once
     * @param overflow the items without a row before the block, ascending as an {@link Overflow} has them
     * @throws org.morphogen.failure.MorphogenException REQUEST_INVALID if a key occurs twice or a content does not fit
     *     into a row; SNAPSHOT_INVALID if a row is damaged, or the table lacks an item that an edit names
     */
    public BinsPlan plan(long epoch, List<ItemEdit> edits, List<LooseItem<RowItem>> overflow, RowSource source) {
        PlannedItems rows = new PlannedItems(new RowPositions(addressing), schema, source, cachedRows);
        return new BlockPlacing(addressing, schema, rows).plan(epoch, edits, overflow);
    }
}
