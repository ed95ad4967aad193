package org.morphogen.coordinator.building.table;

import java.util.Arrays;
import java.util.Optional;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.coordinator.building.cuckoo.BinsPlacement;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.row.BinsN;

/** Finds rows for pieces of tries of which several share a row. */
record BinPlacing(TableLayout table, BinsN schema, RecordFile records, BuildWorkers workers, BuildListener listener) {
    /** Returns the way of each record, or empty if one finds no row. */
    Optional<byte[]> place(TableAddressing addressing) {
        int[] numbers = table.isBinaryTree() ? PieceOrder.numbersBySorting(records) : PieceOrder.numbers(records);
        BinsPlacement placement = new BinsPlacement(addressing, schema, numbers.length, new Watcher(numbers));
        workers.forEach(records.blocks(), block -> {
            Records keys = new Records();
            records.readKeys(block, keys);
            int first = (int) records.firstRecord(block);
            for (int i = 0; i < keys.count(); i++) {
                placement.set(numbers[first + i], keys.key(i), keys.contentBytes(i));
            }
        });
        if (!placement.place().isEmpty()) {
            return Optional.empty();
        }
        byte[] ways = new byte[numbers.length];
        for (int record = 0; record < ways.length; record++) {
            ways[record] = (byte) placement.way(numbers[record]);
        }
        return Optional.of(ways);
    }

    private final class Watcher implements BinsPlacement.Watcher {
        private final int[] numbers;

        Watcher(int[] numbers) {
            this.numbers = numbers;
        }

        @Override
        public int compareContents(int one, int other) {
            return Arrays.compareUnsigned(content(one), content(other));
        }

        private byte[] content(int number) {
            int record = 0;
            while (numbers[record] != number) {
                record++;
            }
            return records.content(record);
        }

        @Override
        public void placed(int items) {
            listener.progress(table.name(), Stage.PLACING, items, numbers.length);
        }
    }
}
