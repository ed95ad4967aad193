package org.morphogen.gateway.state;

/**
 * The size of an RPC request, estimated from its parameters without executing it.
 *
 * @param targets the greater of two counts: the EVM calls in the RPC request, and the addresses in their calldata. Each
 *     Multicall3 subcall counts as one call. For a request that needs no EVM, the number of slots and bytecodes read
 * @param listed like {@code targets}, but counting only well-known contracts, whose code the wallet preloads
 */
record CallSize(int dataBytes, int targets, int listed) {
    /**
     * Maximum number of subcalls, addresses or slots in an ordinary RPC request. A request above this limit, such as a
     * scan of token balances, is called a portfolio and is queued separately.
     */
    static final int MAX_ORDINARY = 64;

    boolean isPortfolio() {
        return targets > MAX_ORDINARY;
    }

    CallSize withoutPublicContracts() {
        return new CallSize(dataBytes, targets, 0);
    }
}
