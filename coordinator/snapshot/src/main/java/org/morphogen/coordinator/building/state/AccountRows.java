package org.morphogen.coordinator.building.state;

import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.trie.AccountLeaf;

/** Encodes accounts for the small table without proofs. */
public final class AccountRows {
    private static final Account32 SCHEMA = new Account32();
    /** Takes the place of the tag, which is known only once the hash seeds are. */
    private static final long ANY_TAG = 1;

    private AccountRows() {}

    /** Returns the content of an account's row. Fails with REQUEST_INVALID for numbers that the row has no room for. */
    public static byte[] content(AccountLeaf account) {
        boolean hasCode = !account.codeHash().equals(AccountLeaf.NO_CODE);
        byte[] row = new byte[SCHEMA.rowBytes()];
        try {
            SCHEMA.encode(ANY_TAG, new BasicAccount(account.balance(), account.nonce(), hasCode), row, 0);
        } catch (MorphogenException e) {
            throw tooLarge(StateTables.ACCOUNTS, e);
        }
        return RowContent.of(SCHEMA, row);
    }

    /** Creates the failure for an account whose balance or nonce is too large for a table of such rows. */
    public static MorphogenException tooLarge(String table, MorphogenException why) {
        return FailureReason.REQUEST_INVALID
                .because("Table " + table + " has no room for an account of this chain (" + why.getMessage()
                        + "). The tries hold any balance: build a snapshot with --state and without --accounts.")
                .causedBy(why);
    }
}
