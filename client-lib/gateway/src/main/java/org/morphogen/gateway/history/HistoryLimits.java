package org.morphogen.gateway.history;

import java.util.List;

/**
 * Limits on how much chain history is fetched.
 *
 * @param searchBlocks maximum number of blocks to search for a transaction sent elsewhere, or for one eth_getLogs
 * @param historyBlocks maximum depth to which blocks are verified by parent hashes, without a trusted header source
 * @param nullReceipts whether a transaction that is not found yields null instead of an error, although it may just be
 *     older than the searched blocks
 * @param publicLogs the contracts whose older logs are taken from the upstream RPC provider, unverified
 */
public record HistoryLimits(int searchBlocks, int historyBlocks, boolean nullReceipts, List<LogContract> publicLogs) {
    public static final HistoryLimits USUAL = new HistoryLimits(256, 8192, false, List.of());
}
