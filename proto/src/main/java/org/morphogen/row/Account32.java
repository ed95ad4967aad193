package org.morphogen.row;

import org.morphogen.hash.Bytes32;

/**
 * The schema of account rows of 32 bytes: 8 for the tag, 12 for the balance, 6 for the nonce and 6 for the seal. The
 * highest bit of the nonce's bytes says that the account has code. The key is the Keccak-256 hash of the address,
 * because that is all that execution clients keep of it.
 */
public record Account32() implements RowSchema {
    /** Name of this schema. */
    public static final String NAME = "account-32";
    /** Bytes of a row. */
    public static final int ROW_BYTES = 32;

    private static final int SEAL_BYTES = 6;
    private static final int BALANCE_AT = 8;
    private static final int BALANCE_BYTES = 12;
    private static final int NONCE_AT = 20;
    /** The nonce's 6 bytes are the upper ones of the 8 that start at its offset; the seal follows. */
    private static final int NONCE_SHIFT = 16;

    private static final long HAS_CODE = 1L << 47;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rowBytes() {
        return ROW_BYTES;
    }

    @Override
    public int sealBytes() {
        return SEAL_BYTES;
    }

    @Override
    public int minKeyBytes() {
        return Bytes32.LENGTH;
    }

    @Override
    public int maxKeyBytes() {
        return Bytes32.LENGTH;
    }

    /**
     * Writes an account's row into the array {@code row}, with zeros in place of the seal.
     *
     * @param tag not 0
     * @throws org.morphogen.failure.MorphogenException REQUEST_INVALID for tag 0
     */
    public void encode(long tag, BasicAccount account, byte[] row, int offset) {
        RowFields.start(tag, row, offset, ROW_BYTES);
        RowFields.writeUnsigned(account.balance(), row, offset + BALANCE_AT, BALANCE_BYTES);
        long nonce = account.nonce() | (account.hasCode() ? HAS_CODE : 0);
        RowFields.writeLong(nonce << NONCE_SHIFT, row, offset + NONCE_AT);
    }

    @Override
    public BasicAccount decode(byte[] row) {
        RowFields.checkRow(this, row);
        long nonce = RowFields.readLong(row, NONCE_AT) >>> NONCE_SHIFT;
        return new BasicAccount(
                RowFields.readUnsigned(row, BALANCE_AT, BALANCE_BYTES), nonce & ~HAS_CODE, (nonce & HAS_CODE) != 0);
    }
}
