package org.morphogen.coordinator.building.state;

/** What an entry of a state is. A state has all entries of one kind before those of the next. */
public enum StateEntryKind {
    /** An account: the hash of its address, and the stored value of its leaf. */
    ACCOUNT(32, "account"),
    /** A storage slot: the hashes of its contract's address and of its number, and the value of its leaf. */
    SLOT(64, "storage slot"),
    /** Code: its hash, and its bytes. */
    CODE(32, "code");

    private final int keyBytes;
    private final String text;

    StateEntryKind(int keyBytes, String text) {
        this.keyBytes = keyBytes;
        this.text = text;
    }

    /** Returns the length of the entries' keys. */
    public int keyBytes() {
        return keyBytes;
    }

    /** Returns the number of bytes with which a key names the trie that the entry belongs to. */
    int trieBytes() {
        return this == SLOT ? ACCOUNT.keyBytes : 0;
    }

    /** Returns the kind's name for messages. */
    String text() {
        return text;
    }
}
