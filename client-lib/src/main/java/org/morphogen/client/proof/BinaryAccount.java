package org.morphogen.client.proof;

import java.util.List;
import org.morphogen.bintree.AccountHeader;
import org.morphogen.client.lookup.StateVersion;

/**
 * An account of the binary tree with its proof. That tree has no storage roots: each slot's proof begins at the state root.
 *
 * @param header the account's fields; all are zero if it does not exist
 * @param proof the nodes for {@link BinaryProofs#account}. Nobody may modify the arrays
 * @param slots the slots that were asked for, in that order, with the nodes for {@link BinaryProofs#slot}
 */
public record BinaryAccount(
        StateVersion asOf, ProofRoot root, AccountHeader header, List<byte[]> proof, List<ProvenSlot> slots) {
    public BinaryAccount {
        proof = List.copyOf(proof);
        slots = List.copyOf(slots);
    }

    @Override
    public String toString() {
        return "BinaryAccount[hidden, asOf=" + asOf + "]";
    }
}
