package org.morphogen.trie;

import java.math.BigInteger;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;

/**
 * What a leaf of the state trie says about an account. The trie itself holds it as a list of four items, the pieces as
 * the same list, in which the two hashes that most accounts have are empty strings.
 *
 * @param nonce number of transactions, not negative
 * @param balance wei, below 2^256
 * @param storageRoot root of the account's storage trie
 * @param codeHash hash of the account's code
 */
public record AccountLeaf(long nonce, BigInteger balance, Bytes32 storageRoot, Bytes32 codeHash) {
    /** The root of a trie without leaves. */
    public static final Bytes32 EMPTY_ROOT = Keccak256.of(Rlp.string(new byte[0]));
    /** The hash of no code. */
    public static final Bytes32 NO_CODE = Keccak256.of(new byte[0]);

    private static final int MAX_BALANCE_BYTES = 32;

    public AccountLeaf {
        if (nonce < 0) {
            throw new IllegalArgumentException("nonce: must not be negative, is " + nonce);
        }
        if (balance.signum() < 0 || balance.bitLength() > Byte.SIZE * MAX_BALANCE_BYTES) {
            throw new IllegalArgumentException("balance: must be 0 to 2^256 - 1 wei");
        }
    }

    /**
     * Reads the value that the trie's leaf has.
     *
     * @throws RlpException for bytes that are no account
     */
    public static AccountLeaf ofTrieValue(byte[] value) {
        return read(value, false);
    }

    /**
     * Reads the stored value, which pieces have.
     *
     * @throws RlpException for bytes that are no account, or name one of the two hashes that must be left out
     */
    public static AccountLeaf ofStored(byte[] stored) {
        return read(stored, true);
    }

    private static AccountLeaf read(byte[] bytes, boolean stored) {
        RlpReader all = new RlpReader(bytes);
        RlpReader items = all.list();
        all.expectEnd();
        long nonce = items.number();
        byte[] balance = items.string();
        if (balance.length > MAX_BALANCE_BYTES || (balance.length > 0 && balance[0] == 0)) {
            throw new RlpException("a balance has leading zeros or more than 32 bytes");
        }
        Bytes32 storageRoot = hash(items.string(), stored, EMPTY_ROOT);
        Bytes32 codeHash = hash(items.string(), stored, NO_CODE);
        items.expectEnd();
        return new AccountLeaf(nonce, new BigInteger(1, balance), storageRoot, codeHash);
    }

    private static Bytes32 hash(byte[] item, boolean stored, Bytes32 usual) {
        if (stored && item.length == 0) {
            return usual;
        }
        if (item.length != Bytes32.LENGTH || (stored && Bytes32.of(item).equals(usual))) {
            throw new RlpException("an account has a malformed hash, or one that must be omitted");
        }
        return Bytes32.of(item);
    }

    /** Returns the value that the trie's leaf has. */
    public byte[] trieValue() {
        return list(storageRoot.bytes(), codeHash.bytes());
    }

    /** Returns the stored value, which pieces have. */
    public byte[] stored() {
        return list(
                storageRoot.equals(EMPTY_ROOT) ? new byte[0] : storageRoot.bytes(),
                codeHash.equals(NO_CODE) ? new byte[0] : codeHash.bytes());
    }

    private byte[] list(byte[] root, byte[] code) {
        return Rlp.list(
                Rlp.number(BigInteger.valueOf(nonce).toByteArray()),
                Rlp.number(balance.toByteArray()),
                Rlp.string(root),
                Rlp.string(code));
    }

    /** Returns a text without the account's figures, which a client may have asked for. */
    @Override
    public String toString() {
        return "an account's leaf";
    }
}
