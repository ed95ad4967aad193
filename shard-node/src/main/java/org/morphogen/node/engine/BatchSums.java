package org.morphogen.node.engine;

/** The sums of one segment's scan, wherever the engine has them. */
public interface BatchSums {
    /** XORs the sum of the batch's key {@code batchKey} into that of a query's {@code key}. Call it once for each key of the batch. */
    void moveTo(Accumulators answers, int key, int batchKey);
}
