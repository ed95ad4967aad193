package org.morphogen.coordinator.building.state;

import java.util.Arrays;
import org.morphogen.coordinator.building.records.RecordCursor;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.TrieId;

/** Compares the roots of storage tries, which come in ascending order, with those that the accounts name. */
final class ContractRoots implements TrieAssembler.Tries {
    private final RecordCursor contracts;
    private boolean more;
    private long compared;
    private long strays;

    /** How many roots were compared, and how many tries belonged to no account. */
    record Saved(long compared, long strays) {}

    /** Creates the comparison; the file has key and storage root of each account with storage, ascending. */
    ContractRoots(RecordFile file) {
        contracts = new RecordCursor(file);
        more = contracts.advance();
    }

    /** Returns whether the contract has storage. Slots of other accounts are no part of the state. */
    @Override
    public boolean begins(TrieId trie) {
        byte[] contract = trie.contract().orElseThrow().bytes();
        if (more && contracts.compareKeyStart(contract) < 0) {
            requireAll();
        }
        boolean known = more && contracts.compareKeyStart(contract) == 0;
        strays += known ? 0 : 1;
        return known;
    }

    @Override
    public void built(TrieId trie, BuiltTrie built) {
        if (!Arrays.equals(contracts.content(), built.root().bytes())) {
            throw FailureReason.REQUEST_INVALID.because("state: the slots of the account whose address has the hash "
                    + trie.contract().orElseThrow() + " have the storage root " + built.root()
                    + ", but the account has " + Bytes32.of(contracts.content())
                    + ". If a pipe broke, send the same bytes again. Otherwise the input is damaged, or the"
                    + " execution client kept running during the export: stop it and export the state again.");
        }
        advance();
    }

    private void advance() {
        compared++;
        more = contracts.advance();
    }

    Saved save() {
        return new Saved(compared, strays);
    }

    /** Resumes from a saved comparison. */
    void restore(Saved saved) {
        strays = saved.strays();
        while (compared < saved.compared()) {
            advance();
        }
    }

    /** Fails if there is an account whose slots did not come. */
    void requireAll() {
        if (more) {
            throw FailureReason.REQUEST_INVALID.because("state: the slots of the account whose address has the hash "
                    + Bytes32.of(contracts.key())
                    + " are missing. If a pipe broke, send the same bytes again. Otherwise the file is truncated,"
                    + " or was exported from an execution client that is not in sync: export the state again.");
        }
    }

    /** Returns the number of contracts whose slots no account has. */
    long strays() {
        return strays;
    }
}
