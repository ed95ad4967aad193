package org.morphogen.gateway.state;

import org.morphogen.snapshot.BlockInfo;

/** What the schedule knows of a wallet's call. Guarded by the schedule's owner. */
final class ScheduledCall {
    final boolean namesLatest;
    final int dataBytes;
    BlockInfo block;
    /** Whether it is new or lacks code, and has not had a burst with code for that. */
    boolean owesBurst;

    boolean isOpen = true;
    boolean waits;
    boolean needsCode;
    /** Since when it wants a burst. */
    long since;

    ScheduledCall(BlockInfo block, boolean namesLatest, boolean isNew, int dataBytes, long now) {
        this.block = block;
        this.namesLatest = namesLatest;
        this.owesBurst = isNew;
        this.dataBytes = dataBytes;
        this.since = now;
    }

    /** Says whether it waits for a lookup, and whether for one of code. */
    void setWaiting(boolean forLookup, boolean forCode, long now) {
        if (!wantsBurst()) {
            since = now;
        }
        waits = forLookup;
        needsCode = forCode;
    }

    boolean wantsBurst() {
        return waits || owesBurst;
    }
}
