package org.morphogen.coordinator.building.cuckoo;

/**
 * The keys that search for a row in one round of a {@link CuckooPlacement}, in a fixed order, each with the row that it
 * has chosen. Needs {@value #BYTES} bytes. Threads can share a round, as long as only one at a time writes to the entry
 * of a key.
 */
final class UnplacedKeys {
    /** Maximum number of keys that search in a round. */
    static final int MAX_KEYS = 1 << 16;

    /** Bytes of heap that an instance needs. */
    static final long BYTES = MAX_KEYS * (3L * Integer.BYTES + 4L);

    private static final int NO_ROW = -1;

    private final int[] keys = new int[MAX_KEYS];
    private final int[] rows = new int[MAX_KEYS];
    private final int[] displaced = new int[MAX_KEYS];
    private final byte[] ways = new byte[MAX_KEYS];
    private final byte[] labels = new byte[MAX_KEYS];
    private final byte[] nextLabels = new byte[MAX_KEYS];
    private final boolean[] possibleDuplicates = new boolean[MAX_KEYS];
    private int size;
    private int firstNew;

    /**
     * Adds new keys in ascending order, beginning with key {@code next}, while there is room. Returns the first key
     * that was not added.
     */
    int fill(int next, int keyCount) {
        firstNew = size;
        int taken = Math.min(MAX_KEYS - size, keyCount - next);
        for (int i = 0; i < taken; i++) {
            keys[size + i] = next + i;
        }
        size += taken;
        return next + taken;
    }

    int size() {
        return size;
    }

    /** Returns the index of the first key that was added for this round. All keys after it are new too. */
    int firstNew() {
        return firstNew;
    }

    int key(int entry) {
        return keys[entry];
    }

    /**
     * Sets the row that a key has chosen, with the row's current label and the label that it gets if the key takes it.
     */
    void setChoice(int entry, int way, int row, int label, int nextLabel) {
        rows[entry] = row;
        ways[entry] = (byte) way;
        labels[entry] = (byte) label;
        nextLabels[entry] = (byte) nextLabel;
    }

    int row(int entry) {
        return rows[entry];
    }

    int way(int entry) {
        return ways[entry];
    }

    int label(int entry) {
        return labels[entry];
    }

    int nextLabel(int entry) {
        return nextLabels[entry];
    }

    /**
     * Sets whether a new key may be a duplicate of a placed one: whether it shares two candidate rows with a key that
     * is in one of them.
     */
    void setPossibleDuplicate(int entry, boolean possible) {
        possibleDuplicates[entry] = possible;
    }

    boolean isPossibleDuplicate(int entry) {
        return possibleDuplicates[entry];
    }

    /** Ends the search of a duplicate key, which gets no row. */
    void drop(int entry) {
        rows[entry] = NO_ROW;
        nextLabels[entry] = 0;
        displaced[entry] = CuckooTable.EMPTY;
    }

    /**
     * Sets which key takes this entry in the next round: the key that was displaced, the same key if it did not get its
     * row, or {@link CuckooTable#EMPTY} if the row was empty.
     */
    void setDisplaced(int entry, int key) {
        displaced[entry] = key;
    }

    /** Whether a key did not get the row that it had chosen, because another key of the same round took it. */
    boolean hasLost(int entry) {
        return displaced[entry] == keys[entry];
    }

    /** Ends the round: keeps only the keys that still need a row, in their order. */
    void endRound() {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (displaced[i] != CuckooTable.EMPTY) {
                keys[kept++] = displaced[i];
            }
        }
        size = kept;
    }
}
