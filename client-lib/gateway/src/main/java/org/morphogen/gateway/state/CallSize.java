package org.morphogen.gateway.state;

/**
 * The size of an RPC request, estimated from its parameters without executing it.
 *
 * @param targets the number of calls (a Multicall3 counts as its subcalls) or of addresses in the calldata, whichever
 *     is greater; for a direct state read, the number of slots and codes
 * @param listed like {@code targets}, but counting only those on the list of public contracts
 */
record CallSize(int dataBytes, int targets, int listed) {
    /**
     * Maximum number of calls, addresses or slots in an ordinary request. A larger one is scheduled as a portfolio
     * (bulk read).
     */
    static final int MAX_ORDINARY = 64;

    boolean isPortfolio() {
        return targets > MAX_ORDINARY;
    }

    CallSize withoutPublicContracts() {
        return new CallSize(dataBytes, targets, 0);
    }
}
