package org.morphogen.gateway.history;

import java.util.List;

/**
 * How much of the chain's past is fetched.
 *
 * @param searchBlocks how far back a transaction of others is looked for, and how many blocks a request for logs may span
 * @param historyBlocks how far back blocks are verified without a source of headers
 * @param nullReceipts whether a transaction that is not found is null, although it may only be older
 * @param publicLogs the contracts whose older logs are taken on the upstream's word
 */
public record HistoryLimits(int searchBlocks, int historyBlocks, boolean nullReceipts, List<LogContract> publicLogs) {
    public static final HistoryLimits USUAL = new HistoryLimits(256, 8192, false, List.of());
}
