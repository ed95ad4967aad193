package org.morphogen.client.internal.query;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.morphogen.client.lookup.LookupKey;

/**
 * The lookups in one table, divided into messages. The keys are in random order: a party that lies about one row would have
 * to guess its place in the message too. Secret.
 *
 * @param order for each key in the order of the messages, its place in the caller's list
 */
record TableLookup(String table, TableQueryPlan plan, List<Integer> order, List<List<LookupKey>> messages) {
    /** Shuffles the keys and divides them. Fails with REQUEST_INVALID if the table cannot have one of them. */
    static TableLookup of(TableQueryPlan plan, TableKeys asked, SecureRandom random) {
        asked.keys().forEach(key -> plan.schema().checkKey(key.secretBytes()));
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, asked.keys().size()).boxed().toList());
        Collections.shuffle(order, random);
        List<LookupKey> keys = order.stream().map(asked.keys()::get).toList();
        List<List<LookupKey>> messages = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += plan.keysPerMessage()) {
            messages.add(keys.subList(from, Math.min(from + plan.keysPerMessage(), keys.size())));
        }
        return new TableLookup(asked.table(), plan, order, messages);
    }

    @Override
    public String toString() {
        return "TableLookup[" + table + "]";
    }
}
