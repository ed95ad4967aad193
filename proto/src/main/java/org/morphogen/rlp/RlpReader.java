package org.morphogen.rlp;

import java.util.Arrays;

/**
 * Reads the items of a part of a byte array, one after another. Only the canonical form is accepted, so equal items have
 * equal bytes. The items within a list are checked when {@link #list} reads them, not before. Not thread-safe.
 */
public final class RlpReader {
    private final byte[] bytes;
    private final int end;
    private int next;

    /** Creates a reader for all the bytes. */
    public RlpReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /** Creates a reader for the bytes from {@code from} on, up to but not including {@code end}. */
    public RlpReader(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.next = from;
        this.end = end;
    }

    /** Returns whether another item follows. */
    public boolean hasNext() {
        return next < end;
    }

    /** Returns where the next item starts in the array, or the reader's end if none follows. */
    public int position() {
        return next;
    }

    /** Returns whether the next item is a list. Fails if there is none. */
    public boolean nextIsList() {
        return head().isList();
    }

    /** Returns a copy of the content of the next item, which must be a string. */
    public byte[] string() {
        int from = skip(false);
        return Arrays.copyOfRange(bytes, from, next);
    }

    /** Returns the next item, which must be a whole number below 2^63 without leading zeros. */
    public long number() {
        int from = skip(false);
        if (next - from > Long.BYTES || (next > from && bytes[from] == 0)) {
            throw new RlpException("a number has leading zeros or more than 8 bytes");
        }
        long number = 0;
        for (int i = from; i < next; i++) {
            number = number << Byte.SIZE | (bytes[i] & 0xff);
        }
        if (number < 0) {
            throw new RlpException("a number is 2^63 or more");
        }
        return number;
    }

    /** Returns a reader for the items in the next item, which must be a list. */
    public RlpReader list() {
        int from = skip(true);
        return new RlpReader(bytes, from, next);
    }

    /** Returns a copy of the next item as it is encoded, its head included. */
    public byte[] item() {
        int from = next;
        skip();
        return Arrays.copyOfRange(bytes, from, next);
    }

    /** Passes over the next item, whatever it is. */
    public void skip() {
        next += head().itemBytes();
    }

    /** Fails if another item follows. */
    public void expectEnd() {
        if (hasNext()) {
            throw new RlpException("bytes are left over after the last item");
        }
    }

    /** Passes over the next item and returns where its content starts. */
    private int skip(boolean isList) {
        RlpHead head = head();
        if (head.isList() != isList) {
            throw new RlpException(isList ? "expected a list, found a string" : "expected a string, found a list");
        }
        int content = next + head.bytes();
        next += head.itemBytes();
        return content;
    }

    private RlpHead head() {
        return RlpHead.read(bytes, next, end, end - next);
    }
}
