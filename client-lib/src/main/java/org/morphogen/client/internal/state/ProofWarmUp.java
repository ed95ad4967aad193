package org.morphogen.client.internal.state;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.TrieProver;
import org.morphogen.trie.proof.ProofVerifier;

/**
 * Proves and checks accounts of a small made trie. So the JVM has compiled this code before the first question, and the time
 * that it takes then stays far below the pause between two rounds.
 */
final class ProofWarmUp {
    private static final int ACCOUNTS = 200;
    private static final int PROOFS = 1000;
    private static final int GROUP_LIMIT = 256;
    private static final int PAGES = 64;

    private ProofWarmUp() {}

    static void run() {
        Done.once();
    }

    private static void prove() {
        TreeSet<Bytes32> keys = new TreeSet<>((a, b) -> java.util.Arrays.compareUnsigned(a.bytes(), b.bytes()));
        for (int i = 0; i < ACCOUNTS; i++) {
            keys.add(Keccak256.of(new byte[] {(byte) i}));
        }
        Map<PieceKey, List<byte[]>> pieces = new HashMap<>();
        TrieBuilder builder = new TrieBuilder(
                TrieKind.ofEthereum(), TrieId.WORLD, GROUP_LIMIT, (key, piece) -> pieces.put(key, List.of(piece)));
        byte[] value = new AccountLeaf(1, BigInteger.TEN, AccountLeaf.EMPTY_ROOT, AccountLeaf.NO_CODE).stored();
        keys.forEach(key -> builder.add(key.bytes(), value));
        BuiltTrie trie = builder.finish();
        TrieProver prover = new TrieProver();
        for (int i = 0; i < PROOFS; i++) {
            Bytes32 key = Keccak256.of(new byte[] {(byte) i, (byte) (i >> Byte.SIZE)});
            List<byte[]> nodes =
                    prover.proof(TrieId.WORLD, trie.root(), key, piece -> pieces.getOrDefault(piece, List.of()));
            Optional<byte[]> found = ProofVerifier.verify(trie.root(), key, nodes);
            if (found.isPresent() && !keys.contains(key)) {
                throw new IllegalStateException("a proof of a synthetic trie is wrong");
            }
        }
    }

    private static void joinPages() {
        List<byte[]> page = List.of(new byte[StateReaderSettings.PAGE_BYTES]);
        CodeTable.join(Bytes32.ZERO, Collections.nCopies(PAGES, page));
    }

    /** Its initialisation is run once a process. */
    private static final class Done {
        static {
            prove();
            joinPages();
        }

        static void once() {}
    }
}
