package org.morphogen.gateway.history;

/**
 * How much of the chain's past is fetched.
 *
 * @param searchBlocks how far back a transaction of others is looked for, and how many blocks a request for logs may span
 * @param historyBlocks how far back blocks are verified without a source of headers
 * @param nullReceipts whether a transaction hash that is not found is null, not an error
 */
public record HistoryLimits(int searchBlocks, int historyBlocks, boolean nullReceipts) {
    public static final HistoryLimits USUAL = new HistoryLimits(256, 8192, false);
}
