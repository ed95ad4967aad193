package org.morphogen.rlp;

/**
 * The head of an encoded item, which tells its kind and length.
 *
 * @param isList whether the item is a list, else it is a string
 * @param bytes bytes of the head itself; 0 for a string of one byte that stands for itself
 * @param contentBytes bytes of the content that follows the head
 */
record RlpHead(boolean isList, int bytes, int contentBytes) {
    /** Most bytes that a head can have: one, and eight with the length. */
    static final int MAX_BYTES = 9;

    static final int SHORT_STRING = 0x80;
    static final int SHORT_LIST = 0xc0;
    static final int LONGEST_SHORT = 55;

    /** Returns the number of bytes of the whole item. */
    int itemBytes() {
        return bytes + contentBytes;
    }

    /**
     * Reads the head that starts at {@code offset}.
     *
     * @param end where the readable bytes end; the content may lie beyond
     * @param maxItemBytes most bytes that the whole item may have
     * @throws RlpException for a head that is cut off or not canonical, or an item that is too long
     */
    static RlpHead read(byte[] from, int offset, int end, int maxItemBytes) {
        if (offset >= end) {
            throw new RlpException("an item is missing");
        }
        int first = from[offset] & 0xff;
        if (first < SHORT_STRING) {
            return checked(new RlpHead(false, 0, 1), maxItemBytes);
        }
        boolean isList = first >= SHORT_LIST;
        int length = first - (isList ? SHORT_LIST : SHORT_STRING);
        if (length > LONGEST_SHORT) {
            int lengthBytes = length - LONGEST_SHORT;
            int contentBytes = longLength(from, offset + 1, end, lengthBytes, maxItemBytes);
            return checked(new RlpHead(isList, 1 + lengthBytes, contentBytes), maxItemBytes);
        }
        if (first == SHORT_STRING + 1 && offset + 1 < end && (from[offset + 1] & 0xff) < SHORT_STRING) {
            throw new RlpException("a single byte below 0x80 has a length prefix");
        }
        return checked(new RlpHead(isList, 1, length), maxItemBytes);
    }

    private static int longLength(byte[] from, int offset, int end, int lengthBytes, int maxItemBytes) {
        if (lengthBytes > end - offset) {
            throw new RlpException("a length is cut off");
        }
        if (from[offset] == 0) {
            throw new RlpException("a length begins with a zero");
        }
        long length = 0;
        for (int i = 0; i < lengthBytes; i++) {
            length = length << Byte.SIZE | (from[offset + i] & 0xff);
            if (length > maxItemBytes) {
                throw tooLong(maxItemBytes);
            }
        }
        if (length <= LONGEST_SHORT) {
            throw new RlpException("a short item has a long-form length prefix");
        }
        return (int) length;
    }

    private static RlpHead checked(RlpHead head, int maxItemBytes) {
        if (head.contentBytes > maxItemBytes - head.bytes) {
            throw tooLong(maxItemBytes);
        }
        return head;
    }

    private static RlpException tooLong(int maxItemBytes) {
        return new RlpException("an item is longer than the " + maxItemBytes + " bytes available");
    }
}
