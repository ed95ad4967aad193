package org.morphogen.gateway.history;

import java.util.List;

/**
 * Limits on how much chain history is fetched.
 *
 * @param searchBlocks maximum number of blocks to search for a transaction that this wallet did not send, or for one
 *     eth_getLogs
 * @param historyBlocks maximum number of blocks to verify by following parent hashes back from the head. Older blocks
 *     need a trusted hash from the user's light client or own node
 * @param nullReceipts whether a transaction that is not found yields null instead of an error, although it may just be
 *     older than the searched blocks
 * @param publicLogs the contracts whose older logs are taken from the upstream RPC provider, unverified
 */
public record HistoryLimits(int searchBlocks, int historyBlocks, boolean nullReceipts, List<LogContract> publicLogs) {
    public static final HistoryLimits USUAL = new HistoryLimits(256, 8192, false, List.of());
}
