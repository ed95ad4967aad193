package org.morphogen.node.engine;

import java.util.function.Consumer;

/**
 * Scans segments, each with the keys of many queries at once. Time and memory accesses depend on sizes alone, never on
 * a key. Has buffers of its own. Not thread-safe; must not be used again after a failure.
 */
public interface SegmentScan {
    /**
     * XORs the segment's rows that each key selects into the key's sum, as the rows were at the epoch that the key's
     * query asks for.
     *
     * @param batch the segment and at least one key; its corrections can be used only once
     * @param sums sums for as many keys, with the segment's row width
     */
    void scan(SegmentKeyBatch batch, Accumulators sums);

    /**
     * Scans likewise, and lends the sums to {@code receiver}. An engine with a buffer of its own saves two passes over them,
     * and leaves {@code scratch} alone; any other has them there.
     */
    default void scan(SegmentKeyBatch batch, Accumulators scratch, Consumer<BatchSums> receiver) {
        scratch.reshape(batch.count(), batch.geometry().rowBytes());
        scan(batch, scratch);
        receiver.accept((answers, key, batchKey) -> answers.xor(key, scratch, batchKey));
    }
}
