package org.morphogen.gateway.state;

/**
 * The size of an RPC request, estimated from its parameters without executing it.
 *
 * @param targets the number of calls (a Multicall3 counts as its subcalls) or of addresses in the calldata, whichever
 *     is greater; for a request that needs no EVM, the number of slots and bytecodes read
 * @param listed like {@code targets}, but counting only well-known contracts (preloaded without PIR)
 */
record CallSize(int dataBytes, int targets, int listed) {
    /**
     * Maximum number of subcalls, addresses or slots in an ordinary RPC request. A larger one, such as a scan of token
     * balances, is called a portfolio and is queued separately.
     */
    static final int MAX_ORDINARY = 64;

    boolean isPortfolio() {
        return targets > MAX_ORDINARY;
    }

    CallSize withoutPublicContracts() {
        return new CallSize(dataBytes, targets, 0);
    }
}
