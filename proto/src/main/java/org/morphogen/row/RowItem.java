package org.morphogen.row;

import java.util.Arrays;
import java.util.Objects;
import org.morphogen.failure.FailureReason;

/**
 * An item of a table whose rows hold several: a tag and a content. Items are ordered by tag, as an unsigned number, and
 * equal tags by content, as unsigned bytes. Immutable.
 */
public final class RowItem implements TaggedItem, Comparable<RowItem> {
    /** Maximum length of a content, which is stored in two bytes. */
    public static final int MAX_CONTENT_BYTES = 0xffff;

    /** Bytes that an item takes besides its content: 8 for the tag, 2 for the length. */
    public static final int OVERHEAD_BYTES = 10;

    private final long tag;
    private final byte[] content;

    /**
     * Creates an item with a copy of the content.
     *
     * @param tag not 0
     * @throws org.morphogen.failure.MorphogenException REQUEST_INVALID for tag 0, or a content longer than
     *     {@link #MAX_CONTENT_BYTES}
     */
    public RowItem(long tag, byte[] content) {
        this(tag, content, 0, content.length);
    }

    /** Creates an item whose content is a copy of the bytes from {@code from} up to {@code to}. */
    public RowItem(long tag, byte[] bytes, int from, int to) {
        if (tag == 0) {
            throw FailureReason.REQUEST_INVALID.because("tag: 0 marks the end of a row's items");
        }
        if (to - from > MAX_CONTENT_BYTES) {
            throw FailureReason.REQUEST_INVALID.because(
                    "content: must be at most " + MAX_CONTENT_BYTES + " bytes, not " + (to - from));
        }
        Objects.checkFromToIndex(from, to, bytes.length);
        this.tag = tag;
        this.content = Arrays.copyOfRange(bytes, from, to);
    }

    @Override
    public long tag() {
        return tag;
    }

    @Override
    public int bytes() {
        return OVERHEAD_BYTES + content.length;
    }

    /** Returns a copy of the content. */
    public byte[] content() {
        return content.clone();
    }

    /** Copies the content into an array. */
    public void writeContent(byte[] into, int offset) {
        System.arraycopy(content, 0, into, offset, content.length);
    }

    @Override
    public int compareTo(RowItem other) {
        return tag == other.tag ? Arrays.compareUnsigned(content, other.content) : Long.compareUnsigned(tag, other.tag);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowItem that && tag == that.tag && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(tag) + Arrays.hashCode(content);
    }

    @Override
    public String toString() {
        return "RowItem[" + content.length + " bytes]";
    }
}
