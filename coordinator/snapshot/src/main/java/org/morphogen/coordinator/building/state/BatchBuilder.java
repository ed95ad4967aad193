package org.morphogen.coordinator.building.state;

import java.util.Arrays;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.RlpException;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/**
 * Builds what one batch holds of tries: whole ones, and of a trie that goes on beyond the batch as large parts as have all
 * of their leaves here. Used by one thread for one batch.
 */
final class BatchBuilder {
    private static final int MAX_VALUE_BYTES = 110;

    private final StateBatch batch;
    private final Records entries;
    private final int limit;
    private final BuiltBatch built;
    private final TrieKind kind = TrieKind.ofEthereum();

    private BatchBuilder(StateBatch batch, int limit) {
        this.batch = batch;
        this.entries = batch.entries();
        this.limit = limit;
        this.built = new BuiltBatch(batch);
    }

    /**
     * Builds the pieces of a batch.
     *
     * @param limit the most that a group weighs
     * @param rows whether rows for the table of accounts are wanted
     */
    static BuiltBatch build(StateBatch batch, int limit, boolean rows) {
        BatchBuilder builder = new BatchBuilder(batch, limit);
        switch (batch.kind()) {
            case ACCOUNT -> {
                builder.readAccounts(rows);
                builder.buildTries();
            }
            case SLOT -> builder.buildTries();
            case CODE -> builder.checkCode();
        }
        return builder.built;
    }

    private void buildTries() {
        int wholeTrie = 2 * batch.kind().trieBytes();
        int end;
        for (int first = 0; first < entries.count(); first = end) {
            int prefix = Math.max(wholeTrie, 1 + batch.sharedWithNeighbours(first));
            end = batch.endOfPrefix(first, prefix);
            try {
                buildPart(first, end, prefix == wholeTrie);
            } catch (RlpException e) {
                int following = end - first - 1;
                String others = following == 0 ? "" : "or one of the next " + following + " ";
                throw invalid(first, others + "has a malformed value: " + e.getMessage());
            }
        }
    }

    private void buildPart(int first, int end, boolean whole) {
        TrieId trie = trieOf(first);
        TrieBuilder builder = new TrieBuilder(kind, trie, limit, built.pieces());
        for (int entry = first; entry < end; entry++) {
            int keyAt = entries.keyAt(entry + 1) - Bytes32.LENGTH;
            builder.add(entries.keys(), keyAt, entries.contents(), entries.contentAt(entry), valueBytes(entry));
        }
        Records branches = built.pieces().branches();
        Records groups = built.pieces().groups();
        built.parts()
                .add(
                        whole
                                ? new TriePart.Whole(trie, builder.finish(), branches.count(), groups.count())
                                : new TriePart.Some(trie, builder.part(), branches.count(), groups.count()));
    }

    private TrieId trieOf(int entry) {
        return switch (batch.kind()) {
            case SLOT -> TrieId.storageOf(Bytes32.read(entries.keys(), entries.keyAt(entry)));
            case ACCOUNT, CODE -> TrieId.WORLD;
        };
    }

    private int valueBytes(int entry) {
        int bytes = entries.contentBytes(entry);
        if (bytes == 0 || bytes > MAX_VALUE_BYTES) {
            throw invalid(entry, "has a value of " + bytes + " bytes, which is not a valid length");
        }
        return bytes;
    }

    private void readAccounts(boolean rows) {
        for (int entry = 0; entry < entries.count(); entry++) {
            AccountLeaf account;
            try {
                account = AccountLeaf.ofStored(entries.content(entry));
            } catch (RlpException e) {
                throw invalid(entry, "has a malformed value: " + e.getMessage());
            }
            if (!account.storageRoot().equals(AccountLeaf.EMPTY_ROOT)) {
                built.contracts().add(entries.key(entry), account.storageRoot().bytes());
            }
            if (!account.codeHash().equals(AccountLeaf.NO_CODE)) {
                built.codes().add(account.codeHash());
            }
            if (rows) {
                built.accounts().add(entries.key(entry), AccountRows.content(account));
            }
        }
    }

    private void checkCode() {
        Keccak256 keccak = new Keccak256();
        byte[] hash = new byte[Keccak256.HASH_BYTES];
        for (int entry = 0; entry < entries.count(); entry++) {
            keccak.hash(entries.contents(), entries.contentAt(entry), entries.contentBytes(entry), hash, 0);
            if (!Arrays.equals(hash, entries.key(entry))) {
                throw invalid(entry, "does not match the hash it is stored under");
            }
        }
    }

    private MorphogenException invalid(int entry, String what) {
        long number = batch.number(entry);
        return FailureReason.REQUEST_INVALID
                .because("state: entry " + number + " (" + batch.kind().text() + ") " + what
                        + ". The input is damaged: export the state again, or copy the file again.")
                .with("entry", Long.toString(number));
    }
}
