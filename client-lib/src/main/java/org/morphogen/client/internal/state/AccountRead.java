package org.morphogen.client.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.internal.state.TrieRoundTrips.Leaf;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceItems;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.TrieProver;
import org.morphogen.trie.proof.ProofVerifier;

/** The question for some accounts and some of their slots. Secret; used once, by one thread. */
final class AccountRead {
    private final PinnedLookups lookups;
    private final HeaderCheck headers;
    private final List<Wanted> wanted;
    private final TrieRoundTrips rounds;
    private final TrieProver prover = new TrieProver();

    /** An account's key, its slots, and the keys of these in its storage trie. */
    private record Wanted(Bytes32 account, List<Bytes32> slots, List<Bytes32> slotKeys) {
        static Wanted of(AccountSlots wanted) {
            TrieKind kind = TrieKind.ofEthereum();
            return new Wanted(
                    Bytes32.of(wanted.account().secretBytes()),
                    wanted.slots(),
                    wanted.slots().stream().map(kind::slotKey).toList());
        }

        TrieId storage() {
            return TrieId.storageOf(account);
        }

        Stream<Leaf> leaves() {
            return slotKeys.stream().map(key -> new Leaf(storage(), key));
        }
    }

    AccountRead(PinnedLookups lookups, RoundTripPause pause, HeaderCheck headers, List<AccountSlots> accounts) {
        this.lookups = lookups;
        this.headers = headers;
        this.wanted = accounts.stream().map(Wanted::of).toList();
        this.rounds = new TrieRoundTrips(
                lookups,
                pause,
                wanted.stream()
                        .map(one -> new Leaf(TrieId.WORLD, one.account()))
                        .toList(),
                wanted.stream().flatMap(Wanted::leaves).toList());
    }

    /**
     * Asks both rounds and checks the proofs. Returns the accounts in their order; empty if the answers for one of them prove
     * nothing, whatever is wrong with them.
     */
    Optional<List<ProvenAccount>> ask() throws InterruptedException {
        BlockInfo block = lookups.asOf().block();
        CompletableFuture<Optional<Bytes32>> header = headers.begin(block);
        FoundPieces found = rounds.ask();
        headers.finish(header, block);
        if (!found.areIntact()) {
            return Optional.empty();
        }
        try {
            return Optional.of(wanted.stream()
                    .map(one -> proven(one, block.stateRoot(), found))
                    .toList());
        } catch (MorphogenException | RlpException e) {
            return Optional.empty();
        }
    }

    /** Returns when the last answer arrived, as {@link System#nanoTime} tells it. */
    long answeredAt() {
        return rounds.answeredAt();
    }

    private ProvenAccount proven(Wanted one, Bytes32 stateRoot, PieceItems found) {
        List<byte[]> proof = prover.proof(TrieId.WORLD, stateRoot, one.account(), found);
        Optional<AccountLeaf> leaf =
                ProofVerifier.verify(stateRoot, one.account(), proof).map(AccountLeaf::ofTrieValue);
        Bytes32 storageRoot = leaf.map(AccountLeaf::storageRoot).orElse(AccountLeaf.EMPTY_ROOT);
        List<ProvenSlot> proven = new ArrayList<>();
        for (int i = 0; i < one.slots().size(); i++) {
            Bytes32 key = one.slotKeys().get(i);
            List<byte[]> slotProof = prover.proof(one.storage(), storageRoot, key, found);
            Bytes32 value = ProofVerifier.verify(storageRoot, key, slotProof)
                    .map(AccountRead::word)
                    .orElse(Bytes32.ZERO);
            proven.add(new ProvenSlot(one.slots().get(i), value, slotProof));
        }
        return new ProvenAccount(lookups.asOf(), headers.root(), leaf, proof, proven);
    }

    /** Returns the word of which a storage trie holds the bytes without leading zeros. */
    private static Bytes32 word(byte[] value) {
        RlpReader reader = new RlpReader(value);
        byte[] digits = reader.string();
        reader.expectEnd();
        if (digits.length == 0 || digits.length > Bytes32.LENGTH || digits[0] == 0) {
            throw new RlpException("a slot has zeros first, or more than 32 bytes");
        }
        byte[] word = new byte[Bytes32.LENGTH];
        System.arraycopy(digits, 0, word, word.length - digits.length, digits.length);
        return Bytes32.of(word);
    }
}
