package org.morphogen.client.internal.query;

import java.util.List;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.snapshot.Manifest;

/**
 * Lookups that all read the state after one block, and use the cluster views with which the first of them began. So several
 * rounds of lookups fit together, even if the parties move on meanwhile. Thread-safe.
 */
public final class PinnedLookups {
    private final Lookups lookups;
    private final CommonView view;
    private final BlockChoice block;

    PinnedLookups(Lookups lookups, CommonView view, BlockChoice block) {
        this.lookups = lookups;
        this.view = view;
        this.block = block;
    }

    /** Returns the state that the lookups read. Fails if the block cannot be looked up. */
    public StateVersion asOf() {
        return view.asOf(block);
    }

    /** Returns the description of the tables. */
    public Manifest manifest() {
        return view.snapshot().manifest();
    }

    /** Returns the length of the longest code if both parties state the same, else 0. */
    public int maxCodeBytes() {
        return view.maxCodeBytes();
    }

    /**
     * Looks keys up in several tables at once, and returns the answers of each table before they are decoded. The same key
     * may be there more than once.
     */
    public List<TableAnswers> ask(List<TableKeys> tables) throws InterruptedException {
        return lookups.ask(view, block, tables);
    }
}
