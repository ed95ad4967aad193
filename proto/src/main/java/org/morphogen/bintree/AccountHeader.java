package org.morphogen.bintree;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.AccountLeaf;

/** The values under {@link TreeKeys#account}, in that order. All are zero if the account does not exist. */
public record AccountHeader(Bytes32 basicData, Bytes32 codeHashLeaf, Bytes32 delegationLeaf) {
    public static final AccountHeader NONE = new AccountHeader(Bytes32.ZERO, Bytes32.ZERO, Bytes32.ZERO);

    /** An account that has no code, nonce or balance. */
    public static final AccountHeader EMPTY = new AccountHeader(Bytes32.ZERO, AccountLeaf.NO_CODE, Bytes32.ZERO);

    public static final int BALANCE_BITS = 128;

    private static final int CODE_SIZE_AT = 4;
    private static final int NONCE_AT = 8;
    private static final int BALANCE_AT = 16;
    private static final byte[] DESIGNATOR = {(byte) 0xef, 1, 0};
    private static final int DELEGATION_BYTES = 23;

    public static AccountHeader of(List<Bytes32> values) {
        return new AccountHeader(values.get(0), values.get(1), values.get(2));
    }

    public List<Bytes32> values() {
        return List.of(basicData, codeHashLeaf, delegationLeaf);
    }

    public static boolean isDelegation(byte[] code) {
        return code.length == DELEGATION_BYTES && Arrays.mismatch(code, DESIGNATOR) == DESIGNATOR.length;
    }

    /** Fails with ArithmeticException for a balance of more than {@link #BALANCE_BITS} bits. */
    public AccountHeader with(long nonce, BigInteger balance) {
        if (balance.bitLength() > BALANCE_BITS) {
            throw new ArithmeticException("balance");
        }
        ByteBuffer data = ByteBuffer.wrap(basicData.bytes()).position(NONCE_AT);
        data.putLong(nonce).putLong(balance.shiftRight(Long.SIZE).longValue()).putLong(balance.longValue());
        return new AccountHeader(Bytes32.of(data.array()), codeHashLeaf, delegationLeaf);
    }

    public AccountHeader withCode(byte[] code) {
        Bytes32 data = Bytes32.of(ByteBuffer.wrap(basicData.bytes())
                .putInt(CODE_SIZE_AT, code.length)
                .array());
        return isDelegation(code)
                ? new AccountHeader(data, Bytes32.ZERO, Bytes32.of(Arrays.copyOf(code, Bytes32.LENGTH)))
                : new AccountHeader(data, Keccak256.of(code), Bytes32.ZERO);
    }

    public boolean exists() {
        return !equals(NONE);
    }

    /** Returns the nonce, which is unsigned. */
    public long nonce() {
        return ByteBuffer.wrap(basicData.bytes()).getLong(NONCE_AT);
    }

    public BigInteger balance() {
        return new BigInteger(1, basicData.bytes(), BALANCE_AT, Bytes32.LENGTH - BALANCE_AT);
    }

    /** Returns the code of a delegated account (EIP-7702). */
    public Optional<byte[]> delegation() {
        return delegationLeaf.equals(Bytes32.ZERO)
                ? Optional.empty()
                : Optional.of(Arrays.copyOf(delegationLeaf.bytes(), DELEGATION_BYTES));
    }

    /** Returns the Keccak-256 of the code, also if that is a delegation or empty. */
    public Bytes32 codeHash() {
        return delegation()
                .map(Keccak256::of)
                .orElse(codeHashLeaf.equals(Bytes32.ZERO) ? AccountLeaf.NO_CODE : codeHashLeaf);
    }

    @Override
    public String toString() {
        return "AccountHeader[hidden]";
    }
}
