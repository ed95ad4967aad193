package org.morphogen.client.proof;

import java.util.List;
import java.util.Map;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.hash.Bytes32;

/**
 * Reads the state after one block <b>in the clear</b>, with proofs: the parties see every address, slot and code hash. Use it
 * only for what many users read alike, and never let a private lookup decide what it reads.
 *
 * <p>What one party falsifies or withholds is fetched from the other. If neither supplies it, the whole call fails with a
 * {@link org.morphogen.failure.MorphogenException}: PARTY_MISBEHAVES, or the reason why a node did not answer.
 * Used by one thread.
 */
public interface PlainReader {
    /**
     * Returns up to 10,000 accounts with up to 100,000 slots in all, in the same order. The reader keeps the trie pieces, so
     * that later calls do not fetch them again.
     */
    List<ProvenAccount> accounts(List<AccountSlots> wanted);

    /** Returns up to 10,000 codes by their hashes, which must be those of accounts in this state. */
    Map<Bytes32, byte[]> codes(List<Bytes32> hashes);
}
