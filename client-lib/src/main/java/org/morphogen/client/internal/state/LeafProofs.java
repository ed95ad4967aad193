package org.morphogen.client.internal.state;

import java.util.List;
import java.util.Optional;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceItems;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieProver;
import org.morphogen.trie.proof.ProofVerifier;

/** Proves leaves from the pieces that were found. Methods fail with PROOF_INVALID or RlpException. Secret; not thread-safe. */
public final class LeafProofs {
    private final StateVersion asOf;
    private final ProofRoot root;
    private final PieceItems found;
    private final TrieProver prover = new TrieProver();

    public LeafProofs(StateVersion asOf, ProofRoot root, PieceItems found) {
        this.asOf = asOf;
        this.root = root;
        this.found = found;
    }

    /** Returns an account without slots. */
    public ProvenAccount account(Address address) {
        Bytes32 stateRoot = asOf.block().stateRoot();
        Bytes32 key = Bytes32.of(address.secretBytes());
        List<byte[]> proof = prover.proof(TrieId.WORLD, stateRoot, key, found);
        Optional<AccountLeaf> leaf = ProofVerifier.verify(stateRoot, key, proof).map(AccountLeaf::ofTrieValue);
        return new ProvenAccount(asOf, root, leaf, proof, List.of());
    }

    public ProvenSlot slot(Address address, Bytes32 storageRoot, Bytes32 slot) {
        TrieRoundTrips.Leaf leaf = TrieRoundTrips.Leaf.ofSlot(address, Optional.of(storageRoot), slot);
        List<byte[]> proof = prover.proof(leaf.trie(), storageRoot, leaf.key(), found);
        Bytes32 value = ProofVerifier.verify(storageRoot, leaf.key(), proof)
                .map(LeafProofs::word)
                .orElse(Bytes32.ZERO);
        return new ProvenSlot(slot, value, proof);
    }

    public static ProvenAccount with(ProvenAccount account, List<ProvenSlot> slots) {
        return new ProvenAccount(account.asOf(), account.root(), account.leaf(), account.proof(), slots);
    }

    /** Returns the word of which a storage trie holds the bytes without leading zeros. */
    private static Bytes32 word(byte[] value) {
        RlpReader reader = new RlpReader(value);
        byte[] digits = reader.string();
        reader.expectEnd();
        if (digits.length == 0 || digits.length > Bytes32.LENGTH || digits[0] == 0) {
            throw new RlpException("a slot has leading zeros, or more than 32 bytes");
        }
        byte[] word = new byte[Bytes32.LENGTH];
        System.arraycopy(digits, 0, word, word.length - digits.length, digits.length);
        return Bytes32.of(word);
    }
}
