package org.morphogen.client.proof;

import java.util.List;
import org.morphogen.bintree.AccountHeader;
import org.morphogen.bintree.TreeKeys;
import org.morphogen.bintree.TreeProof;
import org.morphogen.client.lookup.Address;
import org.morphogen.hash.Bytes32;

/** Verifies proofs of presence and absence in the binary tree, from any source. Whatever is wrong, the failure is PROOF_INVALID. */
public final class BinaryProofs {
    private BinaryProofs() {}

    public static AccountHeader account(Bytes32 stateRoot, Address address, List<byte[]> proof) {
        return AccountHeader.of(TreeProof.verify(stateRoot, TreeKeys.account(address.secretWord()), proof));
    }

    /** Returns the slot's word, which is zero if it is absent. */
    public static Bytes32 slot(Bytes32 stateRoot, Address address, Bytes32 slot, List<byte[]> proof) {
        return TreeProof.verify(stateRoot, List.of(TreeKeys.slot(address.secretWord(), slot)), proof)
                .getFirst();
    }
}
