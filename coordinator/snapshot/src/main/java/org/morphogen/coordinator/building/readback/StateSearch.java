package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.morphogen.coordinator.building.readback.CodeSearch.FoundCodes;
import org.morphogen.coordinator.building.readback.TrieSearch.FoundGroup;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ExpectedPiece;
import org.morphogen.trie.Leaves;
import org.morphogen.trie.TrieId;

/**
 * Finds the whole state that belongs to the state root of a snapshot's block: all accounts, and the slots and the code
 * that they name. What it passes on is proved by that root; it fails with SNAPSHOT_INVALID if anything is missing.
 */
final class StateSearch implements AutoCloseable {
    private final StoredTables tables;
    private final TrieSearch accounts;
    private final TrieSearch slots;
    private final CodeSearch code;
    private final Set<Bytes32> codeHashes = new HashSet<>();

    /** Receives the groups of all tries, those of accounts first, in the order of their rows. */
    interface Target {
        /** Receives some accounts. */
        void accounts(FoundGroup group) throws IOException;

        /** Receives some slots of one contract. */
        void slots(FoundGroup group) throws IOException;
    }

    StateSearch(StoredTables tables) throws IOException {
        this.tables = tables;
        this.accounts = new TrieSearch(tables, trie(tables, false));
        this.slots = new TrieSearch(tables, trie(tables, true));
        this.code = new CodeSearch(tables);
    }

    private static TrieManifest trie(StoredTables tables, boolean ofSlots) {
        return tables.snapshot().manifest().tries().stream()
                .filter(trie -> trie.hasSlots() == ofSlots)
                .findFirst()
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID.because(
                        "state: " + tables.snapshot().folder() + " is a snapshot without chain state."));
    }

    /** Finds all of the state; returns the code, which must be closed before this search. */
    FoundCodes run(Target target) throws IOException {
        Bytes32 root = tables.snapshot().manifest().block().stateRoot();
        accounts.add(ExpectedPiece.top(TrieId.WORLD, root));
        accounts.run(group -> {
            follow(group.leaves());
            target.accounts(group);
        });
        slots.run(target::slots);
        return code.run(codeHashes);
    }

    /** Returns the number of different codes that the accounts have. */
    int codeCount() {
        return codeHashes.size();
    }

    private void follow(Leaves leaves) throws IOException {
        for (int i = 0; i < leaves.count(); i++) {
            AccountLeaf account = account(leaves.value(i));
            if (!account.storageRoot().equals(AccountLeaf.EMPTY_ROOT)) {
                slots.add(ExpectedPiece.top(TrieId.storageOf(leaves.key(i)), account.storageRoot()));
            }
            if (!account.codeHash().equals(AccountLeaf.NO_CODE)) {
                codeHashes.add(account.codeHash());
            }
        }
    }

    private AccountLeaf account(byte[] leaf) {
        try {
            return AccountLeaf.ofStored(leaf);
        } catch (RlpException e) {
            throw FailureReason.SNAPSHOT_INVALID.because(
                    "In " + tables.snapshot().folder() + ", the account trie has a malformed account: " + e.getMessage()
                            + ".");
        }
    }

    @Override
    public void close() throws IOException {
        accounts.close();
        slots.close();
        code.close();
    }
}
