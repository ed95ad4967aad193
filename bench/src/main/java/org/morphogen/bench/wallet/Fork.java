package org.morphogen.bench.wallet;

/** The rules that a run's blocks follow. */
public enum Fork {
    /** Wallets carry their values from block to block by change lists. */
    OSAKA(13),
    /** They carry them by block access lists. */
    AMSTERDAM(33);

    /** The pages of the longest code, which a wave looks up for each code. */
    final int codePages;

    Fork(int codePages) {
        this.codePages = codePages;
    }
}
