package org.morphogen.bench.wallet;

/** The rules that a run's blocks follow. */
public enum Fork {
    /** Wallets carry their values from block to block by change lists. */
    OSAKA,
    /** They carry them by block access lists. */
    AMSTERDAM
}
