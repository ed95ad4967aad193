package org.morphogen.coordinator.feed.trace;

import java.util.Optional;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;

/**
 * The code of an account before a transaction (the pre side of its diff) or after it (the post side).
 *
 * @param hash hash of the code; zero marks a deleted account on the post side, and an account without code on the pre
 *     side
 * @param mayDelegate whether the code is a delegation (EIP-7702), or may be one because only its hash is known
 * @param whole the code itself; empty if only its hash is known
 */
record AccountCode(Bytes32 hash, boolean mayDelegate, Optional<ContractCode> whole) {
    /** The first bytes of code that only delegates to the code at another address (EIP-7702); that address follows. */
    private static final byte[] DELEGATION = {(byte) 0xef, 0x01, 0x00};

    static AccountCode of(byte[] code) {
        boolean delegates = code.length == DELEGATION.length + AccountAddress.LENGTH;
        for (int i = 0; delegates && i < DELEGATION.length; i++) {
            delegates = code[i] == DELEGATION[i];
        }
        ContractCode whole = ContractCode.of(code);
        return new AccountCode(whole.hash(), delegates, Optional.of(whole));
    }

    static AccountCode ofHash(Bytes32 hash) {
        boolean mayDelegate = !StorageWords.isZero(hash) && !hash.equals(AccountLeaf.NO_CODE);
        return new AccountCode(hash, mayDelegate, Optional.empty());
    }
}
