package org.morphogen.trie;

import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/**
 * The value that pieces have for a leaf. For a slot it is the trie's own value, a string. For an account it is a list in
 * which {@link AccountLeaf} leaves the usual hashes out. So a value tells by itself which of the two it is.
 */
final class StoredValue {
    /** The most bytes that a stored value has: an account's, with the largest nonce and balance and both hashes. */
    static final int MAX_BYTES = 110;

    private static final int FIRST_LIST = 0xc0;
    private static final int HASH_ITEM_BYTES = 1 + Bytes32.LENGTH;
    private static final byte[] EMPTY_ROOT_ITEM = Rlp.string(AccountLeaf.EMPTY_ROOT.bytes());
    private static final byte[] NO_CODE_ITEM = Rlp.string(AccountLeaf.NO_CODE.bytes());

    private StoredValue() {}

    /** Returns the stored value that starts at {@code offset}, or empty if none does. */
    static Optional<byte[]> read(byte[] from, int offset) {
        try {
            RlpReader reader = new RlpReader(from, offset, from.length);
            boolean isAccount = reader.nextIsList();
            byte[] value = reader.item();
            if (value.length > MAX_BYTES) {
                return Optional.empty();
            }
            if (isAccount) {
                AccountLeaf.ofStored(value);
            }
            return Optional.of(value);
        } catch (RlpException e) {
            return Optional.empty();
        }
    }

    /** Returns whether the stored value that starts there is an account's. */
    static boolean isAccount(byte[] from, int start) {
        return (from[start] & 0xff) >= FIRST_LIST;
    }

    /**
     * Writes the trie's own value for an account, as {@link AccountLeaf#trieValue} has it, and returns where it ends.
     * Allocates nothing, since this happens for every account when a trie is built.
     *
     * @throws RlpException for a list that is no account
     */
    static int writeTrieValue(byte[] from, int start, int end, byte[] into, int at) {
        RlpReader account = new RlpReader(from, start, end).list();
        int numbers = account.position();
        account.skip();
        account.skip();
        int root = account.position();
        account.skip();
        int code = account.position();
        account.skip();
        account.expectEnd();
        int next = Rlp.writeListHead(root - numbers + 2 * HASH_ITEM_BYTES, into, at);
        next = copy(from, numbers, root, into, next);
        next = writeHash(from, root, code, EMPTY_ROOT_ITEM, into, next);
        return writeHash(from, code, end, NO_CODE_ITEM, into, next);
    }

    private static int writeHash(byte[] from, int start, int end, byte[] usual, byte[] into, int at) {
        return end - start == 1 ? copy(usual, 0, usual.length, into, at) : copy(from, start, end, into, at);
    }

    private static int copy(byte[] from, int start, int end, byte[] into, int at) {
        System.arraycopy(from, start, into, at, end - start);
        return at + end - start;
    }
}
