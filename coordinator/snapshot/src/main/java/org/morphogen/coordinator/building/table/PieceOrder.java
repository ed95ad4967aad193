package org.morphogen.coordinator.building.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.hash.Bytes32;

/**
 * Numbers the groups of tries by ascending key, as their placement wants them. In the file they stand trie by trie, in the
 * order of their leaves; keys of one trie are ordered by the length of the prefix first.
 */
final class PieceOrder {
    private static final int MAX_PREFIX = 2 * Bytes32.LENGTH;

    /** At first the length of each record's prefix, then its number. */
    private final int[] numbers;

    private PieceOrder(int records) {
        this.numbers = new int[records];
    }

    /** Returns the number of each record. */
    static int[] numbers(RecordFile records) {
        PieceOrder order = new PieceOrder(Math.toIntExact(records.records()));
        Records keys = new Records();
        byte[] trie = new byte[0];
        int first = 0;
        int record = 0;
        for (int block = 0; block < records.blocks(); block++) {
            records.readKeys(block, keys);
            for (int i = 0; i < keys.count(); i++, record++) {
                int at = keys.keyAt(i);
                int lengthAt = at + (keys.keyBytes(i) > Bytes32.LENGTH ? Bytes32.LENGTH : 0);
                if (!Arrays.equals(trie, 0, trie.length, keys.keys(), at, lengthAt)) {
                    order.number(first, record);
                    first = record;
                    trie = Arrays.copyOfRange(keys.keys(), at, lengthAt);
                }
                order.numbers[record] = keys.keys()[lengthAt];
            }
        }
        order.number(first, record);
        return order.numbers;
    }

    /** Returns the number of each record with all keys in memory, since the binary tree's keys stand in no such order. */
    static int[] numbersBySorting(RecordFile records) {
        List<byte[]> all = new ArrayList<>();
        Records keys = new Records();
        for (int block = 0; block < records.blocks(); block++) {
            records.readKeys(block, keys);
            IntStream.range(0, keys.count()).forEach(i -> all.add(keys.key(i)));
        }
        List<Integer> ascending = IntStream.range(0, all.size())
                .boxed()
                .sorted(Comparator.comparing(all::get, Arrays::compareUnsigned))
                .toList();
        int[] numbers = new int[all.size()];
        IntStream.range(0, numbers.length).forEach(number -> numbers[ascending.get(number)] = number);
        return numbers;
    }

    /** Numbers the records of one trie. */
    private void number(int first, int end) {
        if (end - first == 1) {
            numbers[first] = first;
            return;
        }
        int[] next = new int[MAX_PREFIX + 2];
        for (int record = first; record < end; record++) {
            next[numbers[record] + 1]++;
        }
        next[0] = first;
        for (int length = 1; length < next.length; length++) {
            next[length] += next[length - 1];
        }
        for (int record = first; record < end; record++) {
            numbers[record] = next[numbers[record]]++;
        }
    }
}
