package org.morphogen.client.internal.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.epoch.OverflowEntry;

/**
 * Both parties' answers for the keys of one table. Decoding always processes all rows and the whole overflow, whichever has
 * a key.
 */
public final class TableAnswers {
    private final TableQueryPlan plan;
    private final List<RowSum> sums;
    private final List<Integer> order;
    private final List<OverflowEntry> overflow;

    /**
     * Creates the answers.
     *
     * @param sums the sums of both parties' rows
     * @param order for each lookup in the order of the sums, the place of its key in the caller's list
     * @param overflow the table's keys without a row
     */
    TableAnswers(TableQueryPlan plan, List<RowSum> sums, List<Integer> order, List<OverflowEntry> overflow) {
        this.plan = plan;
        this.sums = List.copyOf(sums);
        this.order = List.copyOf(order);
        this.overflow = List.copyOf(overflow);
    }

    /** Returns the outcome for each key, in the order in which the caller has given them. */
    public List<LookupOutcome> outcomes() {
        return inCallersOrder(sums.stream().flatMap(sum -> sum.outcomes(overflow)));
    }

    /** Returns what the rows of each key hold, in the order in which the caller has given the keys. */
    public List<FoundItems> items() {
        return inCallersOrder(sums.stream().flatMap(sum -> sum.items(overflow)));
    }

    /**
     * Returns what stands under a key that no row may hold. It needs no lookup of its own, because the whole list of keys
     * without a row came with these answers.
     */
    public List<byte[]> withoutRow(byte[] key) {
        return FoundItems.in(
                plan.schema(),
                overflow,
                plan.addressing().row(0, key),
                plan.addressing().tag(key));
    }

    private <T> List<T> inCallersOrder(Stream<T> results) {
        List<T> asSent = results.toList();
        List<T> ordered = new ArrayList<>(asSent);
        for (int i = 0; i < asSent.size(); i++) {
            ordered.set(order.get(i), asSent.get(i));
        }
        return Collections.unmodifiableList(ordered);
    }
}
