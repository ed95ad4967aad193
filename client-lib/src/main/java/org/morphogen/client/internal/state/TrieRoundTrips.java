package org.morphogen.client.internal.state;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.morphogen.client.internal.query.BatchSizes;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.internal.query.TableAnswers;
import org.morphogen.client.internal.query.TableKeys;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieProver;

/**
 * The rounds of lookups for some leaves of tries. The first asks for the branches of all prefixes that a key may have, the
 * second for the groups below them. Number, size and order of the messages depend only on the numbers of accounts and slots,
 * which random ones fill up to one of the {@link BatchSizes}. Where a group is not needed, a random key takes its place. Used
 * once, by one thread.
 */
final class TrieRoundTrips {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int RANDOM_KEY_BYTES = 40;

    private final PinnedLookups lookups;
    private final TrieTableNames tables;
    private final RoundTripPause pause;
    private final List<Leaf> accounts;
    private final List<Leaf> slots;
    private final TrieProver prover = new TrieProver();
    private final FoundPieces found = new FoundPieces();
    private long answeredAt;

    /** A leaf by its key in a trie. */
    record Leaf(TrieId trie, Bytes32 key) {}

    /**
     * Prepares the rounds.
     *
     * @param accounts leaves of the world trie
     * @param slots leaves of storage tries
     */
    TrieRoundTrips(PinnedLookups lookups, RoundTripPause pause, List<Leaf> accounts, List<Leaf> slots) {
        this.lookups = lookups;
        this.tables = TrieTableNames.of(lookups.manifest());
        this.pause = pause;
        this.accounts = BatchSizes.filledUp(accounts, () -> new Leaf(TrieId.WORLD, randomWord()));
        this.slots = BatchSizes.filledUp(slots, () -> new Leaf(TrieId.storageOf(randomWord()), randomWord()));
    }

    private static Bytes32 randomWord() {
        return Bytes32.read(randomKey(), 0);
    }

    /** Performs both rounds, whatever the first one finds. */
    FoundPieces ask() throws InterruptedException {
        List<TableAnswers> branches = ask(
                tables.accounts().branches(),
                branches(accounts, tables.accounts()),
                tables.slots().branches(),
                branches(slots, tables.slots()));
        found.addWithoutRow(key ->
                (key.trie().contract().isPresent() ? branches.getLast() : branches.getFirst()).withoutRow(key.bytes()));
        Optional<Bytes32> stateRoot = Optional.of(lookups.asOf().block().stateRoot());
        List<Optional<PieceKey>> accountGroups = accounts.stream()
                .map(leaf -> prover.group(leaf.trie(), stateRoot, leaf.key(), found))
                .toList();
        List<Optional<PieceKey>> slotGroups = slots.stream()
                .map(leaf -> prover.group(leaf.trie(), Optional.empty(), leaf.key(), found))
                .toList();
        pause.await(answeredAt);
        ask(tables.accounts().groups(), accountGroups, tables.slots().groups(), slotGroups);
        return found;
    }

    /** Returns when the last answer arrived, as {@link System#nanoTime} tells it. */
    long answeredAt() {
        return answeredAt;
    }

    private static List<Optional<PieceKey>> branches(List<Leaf> leaves, TrieManifest tables) {
        return leaves.stream()
                .flatMap(leaf -> IntStream.range(0, tables.levels())
                        .mapToObj(length ->
                                Optional.of(PieceKey.branch(leaf.trie(), Nibbles.prefix(leaf.key(), length)))))
                .toList();
    }

    /** Asks for pieces in two tables at once; asks for nothing in the second if no slots are wanted. */
    private List<TableAnswers> ask(
            String accountTable, List<Optional<PieceKey>> ofAccount, String slotTable, List<Optional<PieceKey>> ofSlots)
            throws InterruptedException {
        List<TableKeys> asked = new ArrayList<>();
        asked.add(new TableKeys(accountTable, keys(ofAccount)));
        if (!ofSlots.isEmpty()) {
            asked.add(new TableKeys(slotTable, keys(ofSlots)));
        }
        List<TableAnswers> answers = lookups.ask(asked);
        answeredAt = System.nanoTime();
        found.add(ofAccount, answers.getFirst().items());
        if (!ofSlots.isEmpty()) {
            found.add(ofSlots, answers.getLast().items());
        }
        return answers;
    }

    private static List<LookupKey> keys(List<Optional<PieceKey>> pieces) {
        return pieces.stream()
                .map(piece -> (LookupKey) BytesKey.of(piece.map(PieceKey::bytes).orElseGet(TrieRoundTrips::randomKey)))
                .toList();
    }

    /** Returns a key that no table has. */
    static byte[] randomKey() {
        byte[] key = new byte[RANDOM_KEY_BYTES];
        RANDOM.nextBytes(key);
        return key;
    }
}
