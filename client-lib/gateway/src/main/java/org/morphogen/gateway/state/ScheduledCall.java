package org.morphogen.gateway.state;

import org.morphogen.snapshot.BlockInfo;

/** What the schedule knows of a wallet's call. Guarded by the schedule's owner. */
final class ScheduledCall {
    final boolean namesLatest;
    final CallSize size;
    BlockInfo block;
    Owed owed;
    /** Whether it is a portfolio, or has come with so many others that together they are one. */
    boolean isOfPortfolio;

    boolean isOpen = true;
    boolean waits;
    boolean needsCode;
    /** For how many leaves of public contracts it waits. */
    int listedNeeds;
    /** Since when it wants a burst. */
    long since;

    /** The burst that a call still has to cause, even if all that it reads is at hand. */
    enum Owed {
        NOTHING,
        /** It is new, and calls public contracts alone. */
        BURST,
        /** It is new, or has lacked code. */
        BURST_WITH_CODE
    }

    ScheduledCall(BlockInfo block, boolean namesLatest, Owed owed, CallSize size, long now) {
        this.block = block;
        this.namesLatest = namesLatest;
        this.owed = owed;
        this.size = size;
        this.isOfPortfolio = size.isPortfolio();
        this.since = now;
    }

    /** Says whether it waits for a lookup, whether for one of code, and for how many leaves of public contracts. */
    void setWaiting(boolean forLookup, boolean forCode, int forListed, long now) {
        if (!wantsBurst()) {
            since = now;
        }
        waits = forLookup;
        needsCode = forLookup && forCode;
        listedNeeds = forLookup ? forListed : 0;
    }

    boolean wantsBurst() {
        return waits || owed != Owed.NOTHING;
    }

    /** Returns whether it is in the EVM, and so may lack more soon. */
    boolean runs() {
        return isOpen && !waits;
    }
}
