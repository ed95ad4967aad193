package org.morphogen.row;

import java.util.Arrays;

/** The value in a row of schema {@code bytes-N}: any bytes that fit into the row. Immutable. */
public final class BytesValue implements RowValue {
    private final byte[] bytes;

    /** Creates a value with a copy of the bytes. */
    public BytesValue(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BytesValue that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "BytesValue[" + bytes.length + " bytes]";
    }
}
