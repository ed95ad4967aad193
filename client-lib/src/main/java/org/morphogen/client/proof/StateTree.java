package org.morphogen.client.proof;

/** The kind of tree to which a chain's state roots commit. */
public enum StateTree {
    MERKLE_PATRICIA,
    /** The draft of EIP-8297, as geth 1.17.12 has it. No public chain uses it. */
    BINARY
}
