package org.morphogen.gateway.state;

/**
 * How much a request asks for, by its text alone.
 *
 * @param targets its calls, those inside a Multicall3 in place of that one, or the addresses in its data if they are more; or the
 *     slots and codes that it reads
 * @param listed likewise, counting only public contracts
 */
record CallSize(int dataBytes, int targets, int listed) {
    /** More calls, addresses or leaves than this are a portfolio. */
    static final int MAX_ORDINARY = 64;

    boolean isPortfolio() {
        return targets > MAX_ORDINARY;
    }

    CallSize withoutList() {
        return new CallSize(dataBytes, targets, 0);
    }
}
