package org.morphogen.coordinator.feed.account;

import java.util.Arrays;
import java.util.HexFormat;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.TrieKind;

/** The address of an Ethereum account, 20 bytes; ordered as unsigned bytes. Immutable. */
public final class AccountAddress implements Comparable<AccountAddress> {
    /** Number of bytes in an address. */
    public static final int LENGTH = 20;

    private final byte[] bytes;

    private AccountAddress(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates an address from a copy of 20 bytes.
     *
     * @throws IllegalArgumentException for any other number of bytes
     */
    public static AccountAddress of(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("must be 20 bytes, got " + bytes.length);
        }
        return new AccountAddress(bytes.clone());
    }

    /** Returns a copy of the address's bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the hash of the address, which is the account's key in all tables and tries. */
    public Bytes32 hash() {
        return TrieKind.ofEthereum().accountKey(bytes);
    }

    @Override
    public int compareTo(AccountAddress other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccountAddress that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the address as 0x and 40 lower-case hex digits. */
    @Override
    public String toString() {
        return "0x" + HexFormat.of().formatHex(bytes);
    }
}
