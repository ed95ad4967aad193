package org.morphogen.epoch;

import java.util.ArrayList;
import java.util.List;

/**
 * What a block changes in the {@link Overflow}.
 *
 * @param leaving entries that the list has only before the block, ascending
 * @param entering entries that the list has only after the block, ascending
 */
public record OverflowChange(List<OverflowEntry> leaving, List<OverflowEntry> entering) {
    /** The change of a block that leaves the list as it is. */
    public static final OverflowChange NONE = new OverflowChange(List.of(), List.of());

    public OverflowChange {
        leaving = List.copyOf(leaving);
        entering = List.copyOf(entering);
    }

    /** Returns the change that leads from one list to another. */
    public static OverflowChange between(Overflow before, Overflow after) {
        return new OverflowChange(
                without(before.entries(), after.entries()), without(after.entries(), before.entries()));
    }

    /**
     * Returns the list after the block. Fails with IllegalArgumentException if the list before the block lacks an entry
     * that leaves, or if too many enter.
     */
    public Overflow applyTo(Overflow before) {
        if (equals(NONE)) {
            return before;
        }
        List<OverflowEntry> after = new ArrayList<>(without(before.entries(), leaving));
        if (after.size() != before.entries().size() - leaving.size()) {
            throw new IllegalArgumentException("overflow: an entry to be removed is missing");
        }
        after.addAll(entering);
        return Overflow.of(after).orElseThrow(() -> new IllegalArgumentException("overflow: is too long"));
    }

    /** Returns the first entries less the second ones. Both are in ascending order; equal entries count one by one. */
    private static List<OverflowEntry> without(List<OverflowEntry> entries, List<OverflowEntry> removed) {
        List<OverflowEntry> left = new ArrayList<>();
        int next = 0;
        for (OverflowEntry entry : entries) {
            while (next < removed.size() && removed.get(next).compareTo(entry) < 0) {
                next++;
            }
            if (next < removed.size() && removed.get(next).equals(entry)) {
                next++;
            } else {
                left.add(entry);
            }
        }
        return left;
    }
}
