package org.morphogen.coordinator.building.state;

import java.util.Arrays;
import java.util.Optional;
import org.morphogen.coordinator.building.records.Records;

/**
 * Consecutive entries of one kind, with the keys beside them. These neighbours tell which tries, and which parts of a trie,
 * have all of their leaves in the batch.
 */
final class StateBatch {
    private final StateEntryKind kind;
    private final Records entries;
    private final long first;
    private final byte[] before;
    private final byte[] after;
    private final Optional<StateBatches.Place> end;

    /**
     * Creates a batch.
     *
     * @param first number of the first entry among all of the state, counted from 1
     * @param before key of the entry before the first; no bytes if that is of another kind
     * @param after key of the entry after the last; no bytes if that is of another kind
     * @param end where the next batch begins; empty for the last batch, and if the source has no bookmarks
     */
    StateBatch(
            StateEntryKind kind,
            Records entries,
            long first,
            byte[] before,
            byte[] after,
            Optional<StateBatches.Place> end) {
        this.kind = kind;
        this.entries = entries;
        this.first = first;
        this.before = before;
        this.after = after;
        this.end = end;
    }

    Optional<StateBatches.Place> end() {
        return end;
    }

    StateEntryKind kind() {
        return kind;
    }

    Records entries() {
        return entries;
    }

    /** Returns the number of an entry among all of the state, counted from 1. */
    long number(int entry) {
        return first + entry;
    }

    /** Returns whether the first entry's key is above that of the entry before. */
    boolean continuesAscending() {
        return before.length == 0 || Arrays.compareUnsigned(before, entries.key(0)) < 0;
    }

    /** Returns for how many nibbles an entry's key begins like one of the neighbours' keys, at most. */
    int sharedWithNeighbours(int entry) {
        return Math.max(shared(before, entry), shared(after, entry));
    }

    /** Returns how many nibbles a key shares with an entry's; -1 if the key has no bytes. */
    private int shared(byte[] key, int entry) {
        if (key.length == 0) {
            return -1;
        }
        int at = entries.keyAt(entry);
        int same = Arrays.mismatch(key, 0, key.length, entries.keys(), at, at + key.length);
        return same < 0 ? 2 * key.length : 2 * same + ((key[same] ^ entries.keys()[at + same]) >> 4 == 0 ? 1 : 0);
    }

    /** Returns the entry after the last one, from {@code entry} on, whose key begins with the same nibbles. */
    int endOfPrefix(int entry, int nibbles) {
        int from = entries.keyAt(entry);
        // Keys ascend, and most contracts have few slots: so the search begins with small steps and doubles them.
        int last = entry;
        int step = 1;
        for (; last + step < entries.count() && sharePrefix(from, entries.keyAt(last + step), nibbles); step *= 2) {
            last += step;
        }
        for (step /= 2; step > 0; step /= 2) {
            if (last + step < entries.count() && sharePrefix(from, entries.keyAt(last + step), nibbles)) {
                last += step;
            }
        }
        return last + 1;
    }

    private boolean sharePrefix(int one, int other, int nibbles) {
        byte[] keys = entries.keys();
        int bytes = nibbles / 2;
        return Arrays.equals(keys, one, one + bytes, keys, other, other + bytes)
                && (nibbles % 2 == 0 || (keys[one + bytes] ^ keys[other + bytes]) >> 4 == 0);
    }
}
