package org.morphogen.coordinator.feed.account;

import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** Code that accounts have, and its hash, by which it is known. Immutable. */
public final class ContractCode {
    private final Bytes32 hash;
    private final byte[] bytes;

    private ContractCode(Bytes32 hash, byte[] bytes) {
        this.hash = hash;
        this.bytes = bytes;
    }

    /** Creates code from a copy of its bytes. */
    public static ContractCode of(byte[] bytes) {
        return new ContractCode(Keccak256.of(bytes), bytes.clone());
    }

    /** Returns the Keccak-256 hash of the code. */
    public Bytes32 hash() {
        return hash;
    }

    /** Returns a copy of the code's bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ContractCode that && hash.equals(that.hash);
    }

    @Override
    public int hashCode() {
        return hash.hashCode();
    }

    @Override
    public String toString() {
        return "ContractCode[" + hash + ", " + bytes.length + " bytes]";
    }
}
