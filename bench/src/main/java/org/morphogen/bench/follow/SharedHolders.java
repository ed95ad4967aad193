package org.morphogen.bench.follow;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The balances of made holders, in the mapping at slot 0. They are hashed and sorted once, for any number of tokens. Immutable. */
public final class SharedHolders {
    public static final SharedHolders NONE = new SharedHolders(0);

    private final List<Map.Entry<byte[], byte[]>> leaves;

    public SharedHolders(int count) {
        HashOrder order = new HashOrder(count, GeneratedState::slotKey);
        leaves = IntStream.range(0, count)
                .map(order::at)
                .mapToObj(holder -> Map.entry(order.hash(holder), GeneratedState.value(holder)))
                .toList();
    }

    public int count() {
        return leaves.size();
    }

    /** Returns their leaves, in order. */
    List<Map.Entry<byte[], byte[]>> leaves() {
        return leaves;
    }
}
