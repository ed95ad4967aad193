package org.morphogen.coordinator.generation.view;

import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.protocol.v1.ClusterView;

/**
 * The length of the longest code that the chain has or allows, as the cluster view states it. Clients fetch that much for
 * every code, and only if both parties state the same. So it has just two values, and never falls. Thread-safe.
 */
public final class CodeLimit {
    /** EIP-170. */
    private static final int USUAL_BYTES = 24_576;

    /** EIP-7954. */
    private static final int AMSTERDAM_BYTES = 65_536;

    private volatile boolean raised;

    /** Takes note that the chain has reached Amsterdam. */
    public void allowAmsterdam() {
        raised = true;
    }

    /** Takes note of a block of the chain. Development chains may allow long code without the fork. */
    public void allowFor(BlockChanges block) {
        if (block.raw().isAmsterdam() || block.codes().stream().anyMatch(code -> code.bytes().length > USUAL_BYTES)) {
            raised = true;
        }
    }

    /** Returns what the view after this one states. */
    public int after(ClusterView before) {
        return raised ? AMSTERDAM_BYTES : before.getMaxCodeBytes();
    }
}
