package org.morphogen.coordinator.building.readback;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.coordinator.building.readback.TrieSearch.FoundGroup;
import org.morphogen.coordinator.building.records.RecordSorter;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.records.SortedRecords;
import org.morphogen.coordinator.building.state.StateSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.Leaves;
import org.morphogen.trie.PieceKey;

/** Sorts groups by their leaves' keys. Not thread-safe. */
final class SortedGroups implements AutoCloseable {
    private final RecordSorter sorter;
    private final AtomicLong bytesRead;
    private Optional<SortedRecords> sorted = Optional.empty();

    /**
     * Creates an empty collection.
     *
     * @param bytesRead counts the bytes of the groups read so far
     */
    SortedGroups(RecordSorter sorter, AtomicLong bytesRead) {
        this.sorter = sorter;
        this.bytesRead = bytesRead;
    }

    void add(FoundGroup group) throws IOException {
        sorter.add(orderedKey(group.item().key()), group.item().content());
    }

    /** Sorts the groups; none may be added afterwards. */
    void sort() throws IOException {
        sorted = Optional.of(sorter.read());
    }

    /** Adds the leaves of the next groups to an empty list; returns false if there are none. */
    boolean copyTo(Records batch) {
        SortedRecords groups = sorted.orElseThrow();
        while (!StateSource.isFull(batch) && groups.advance()) {
            PieceKey place = place(groups.key());
            byte[] group = groups.content();
            byte[] key = place.trie().contract().map(Bytes32::bytes).orElse(new byte[0]);
            int leafAt = key.length;
            key = Arrays.copyOf(key, leafAt + Bytes32.LENGTH);
            Leaves leaves = Leaves.ofGroup(place.prefix(), group)
                    .orElseThrow(() -> FailureReason.STORAGE_FAILED.because("A file of the unfinished build changed."));
            for (int leaf = 0; leaf < leaves.count(); leaf++) {
                leaves.key(leaf).write(key, leafAt);
                batch.add(key, leaves.value(leaf));
            }
            bytesRead.addAndGet(group.length);
        }
        return batch.count() > 0;
    }

    /**
     * Returns a group's key with the length of the prefix at its end. No group's prefix begins with another's, so these
     * keys are ordered as the leaves are.
     */
    private static byte[] orderedKey(byte[] key) {
        byte[] ordered = key.clone();
        int lengthAt = lengthAt(key);
        System.arraycopy(key, lengthAt + 1, ordered, lengthAt, key.length - lengthAt - 1);
        ordered[key.length - 1] = key[lengthAt];
        return ordered;
    }

    private static PieceKey place(byte[] ordered) {
        byte[] key = ordered.clone();
        int lengthAt = lengthAt(ordered);
        System.arraycopy(ordered, lengthAt, key, lengthAt + 1, key.length - lengthAt - 1);
        key[lengthAt] = ordered[key.length - 1];
        return PieceKey.read(PieceKey.Shape.GROUP, key);
    }

    private static int lengthAt(byte[] key) {
        return key.length > Bytes32.LENGTH ? Bytes32.LENGTH : 0;
    }

    @Override
    public void close() throws IOException {
        if (sorted.isPresent()) {
            sorted.get().close();
        }
        sorter.close();
    }
}
