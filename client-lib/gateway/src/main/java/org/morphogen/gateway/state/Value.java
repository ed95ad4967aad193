package org.morphogen.gateway.state;

import java.math.BigInteger;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;

/** What a leaf holds. A class, so that no toString shows it. Its methods fail unless they fit the leaf's kind. */
public final class Value {
    /** Stands for an account that does not exist. */
    public static final AccountLeaf NO_ACCOUNT =
            new AccountLeaf(0, BigInteger.ZERO, AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE);

    private final Object content;

    /** @param content an AccountLeaf, a word or code; with a proof, a ProvenAccount or ProvenSlot */
    Value(Object content) {
        this.content = content;
    }

    /** Without a proof, the storage root tells only whether there may be any storage. */
    public AccountLeaf account() {
        return content instanceof ProvenAccount proven ? proven.leaf().orElse(NO_ACCOUNT) : (AccountLeaf) content;
    }

    public Bytes32 word() {
        return content instanceof ProvenSlot proven ? proven.value() : (Bytes32) content;
    }

    /** Nobody may modify the array. */
    public byte[] code() {
        return (byte[]) content;
    }

    public ProvenAccount provenAccount() {
        return (ProvenAccount) content;
    }

    public ProvenSlot provenSlot() {
        return (ProvenSlot) content;
    }
}
