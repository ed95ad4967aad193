package org.morphogen.client.internal.query;

import com.google.common.collect.Lists;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.dpf.DpfKeyGenerator;

/**
 * The lookups in one table, divided into messages. The keys are in random order: a party that lies about one row would have
 * to guess its place in the message too. Secret.
 *
 * @param order for each key in the order of the messages, its place in the caller's list
 * @param messages make their DPF keys when they are sent
 */
record TableLookup(String table, TableQueryPlan plan, List<Integer> order, List<Supplier<KeyBatch>> messages) {
    /**
     * Shuffles the keys and divides them. Fails with REQUEST_INVALID if the table cannot have one of them.
     */
    static TableLookup of(
            TableQueryPlan plan, TableKeys asked, BatchCodes codes, DpfKeyGenerator generator, SecureRandom random) {
        asked.keys().forEach(key -> plan.schema().checkKey(key.secretBytes()));
        List<Integer> order =
                new ArrayList<>(IntStream.range(0, asked.keys().size()).boxed().toList());
        Collections.shuffle(order, random);
        List<LookupKey> keys = order.stream().map(asked.keys()::get).toList();
        boolean isOneMessage = keys.size() <= LaneChoice.MAX_LOOKUPS
                && plan.lanes(keys.size(), codes).isPresent();
        List<Supplier<KeyBatch>> messages = new ArrayList<>();
        for (List<LookupKey> some : isOneMessage ? List.of(keys) : Lists.partition(keys, plan.keysPerMessage())) {
            SplittableRandom shuffling = new SplittableRandom(random.nextLong());
            messages.add(() -> plan.folds(some.size(), codes)
                    .map(folds -> KeyBatch.inFolds(plan, some, folds, generator, shuffling))
                    .or(() -> plan.lanes(some.size(), codes)
                            .map(lanes -> KeyBatch.inLanes(plan, some, lanes, generator, shuffling)))
                    .orElseGet(() -> KeyBatch.generate(plan, some, generator)));
        }
        return new TableLookup(asked.table(), plan, order, messages);
    }

    /** Returns the same lookups with their DPF keys made now. */
    TableLookup withKeys() {
        return new TableLookup(
                table,
                plan,
                order,
                messages.stream()
                        .map(Supplier::get)
                        .<Supplier<KeyBatch>>map(made -> () -> made)
                        .toList());
    }

    @Override
    public String toString() {
        return "TableLookup[" + table + "]";
    }
}
