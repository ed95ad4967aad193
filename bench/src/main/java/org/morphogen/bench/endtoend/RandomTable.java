package org.morphogen.bench.endtoend;

/**
 * A table of random rows.
 *
 * @param bytes about as many bytes as all of its ways have together
 * @param keysPerWay how many keys a lookup has for each way
 * @param chunkBytes about the size of a chunk, unless the format allows less
 */
public record RandomTable(String name, int rowBytes, long bytes, int keysPerWay, long chunkBytes) {
    /** Creates a table with the largest chunks. */
    public RandomTable(String name, int rowBytes, long bytes, int keysPerWay) {
        this(name, rowBytes, bytes, keysPerWay, Long.MAX_VALUE);
    }
}
