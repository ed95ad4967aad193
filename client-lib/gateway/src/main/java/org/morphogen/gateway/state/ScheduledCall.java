package org.morphogen.gateway.state;

import org.morphogen.snapshot.BlockInfo;

/** The scheduler's view of one RPC call. Guarded by the lock of the {@link WaveStream}. */
final class ScheduledCall {
    final boolean followsLatest;
    final CallSize size;
    BlockInfo block;
    RequiredBurst requiredBurst;
    /** Whether the call is a portfolio (bulk read), by its own size or together with the calls queued beside it. */
    boolean isInPortfolio;

    boolean isOpen = true;
    boolean isWaiting;
    boolean needsCode;
    /** The number of values that the call is waiting for in contracts on the list of public contracts. */
    int listedNeeds;
    /** The time at which the call began to need PIR lookups, in milliseconds. */
    long since;

    /**
     * The burst of PIR lookups that a call must still cause even if all its state is cached, so that traffic does not
     * reveal cache hits.
     */
    enum RequiredBurst {
        NONE,
        /** For a first-time call whose contracts are all public, so that their code needs no PIR lookup. */
        WITHOUT_CODE,
        /** For a first-time call that may need PIR lookups of bytecode, or any call that has missed the code cache. */
        WITH_CODE
    }

    ScheduledCall(BlockInfo block, boolean followsLatest, RequiredBurst requiredBurst, CallSize size, long now) {
        this.block = block;
        this.followsLatest = followsLatest;
        this.requiredBurst = requiredBurst;
        this.size = size;
        this.isInPortfolio = size.isPortfolio();
        this.since = now;
    }

    /**
     * Records whether the call is waiting for a PIR lookup, whether it needs bytecode, and how many values of public
     * contracts it needs.
     */
    void setWaiting(boolean forLookup, boolean forCode, int forListed, long now) {
        if (!wantsBurst()) {
            since = now;
        }
        isWaiting = forLookup;
        needsCode = forLookup && forCode;
        listedNeeds = forLookup ? forListed : 0;
    }

    boolean wantsBurst() {
        return isWaiting || requiredBurst != RequiredBurst.NONE;
    }

    /** Returns whether the call is executing in the EVM, and so may soon need more state. */
    boolean isExecuting() {
        return isOpen && !isWaiting;
    }
}
