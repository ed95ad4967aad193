package org.morphogen.client.proof;

/** Where the state root comes from with which a proof begins. */
public enum ProofRoot {
    /** From the application's {@link HeaderSource}. Even both parties together cannot lie. */
    HEADER,
    /** Both parties reported this root; it is wrong only if they collude. */
    BOTH_PARTIES
}
