package org.morphogen.bench.wallet;

/**
 * What both parties have spent on a gateway. Bytes are of both directions.
 *
 * @param nodeBytes lookups, and reads in the clear
 * @param coordinatorBytes views, change lists and blocks
 * @param work the bytes of rows that were scanned, times their keys
 * @param queries that the nodes have answered
 */
public record Usage(long nodeBytes, long coordinatorBytes, double work, long queries) {
    public static final Usage NONE = new Usage(0, 0, 0, 0);

    Usage since(Usage before) {
        return plus(-1, before);
    }

    Usage plus(int times, Usage more) {
        return new Usage(
                nodeBytes + times * more.nodeBytes,
                coordinatorBytes + times * more.coordinatorBytes,
                work + times * more.work,
                queries + times * more.queries);
    }
}
