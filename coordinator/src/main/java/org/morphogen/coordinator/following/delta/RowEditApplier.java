package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.RowTag;

/**
 * Applies a block's edits to the keys that a table already has, and finds out which keys are new. Keys are looked up in
 * the rows from before the block, and no two keys share a row, so the order of these edits does not affect the result.
 * Used once; not thread-safe.
 */
final class RowEditApplier {
    private final TableAddressing addressing;
    private final int rowBytes;
    /** Rows that were found for an edit; no two edits are about the same row. */
    private final Set<RowPlace> edited = new HashSet<>();

    RowEditApplier(TableAddressing addressing, int rowBytes) {
        this.addressing = addressing;
        this.rowBytes = rowBytes;
    }

    /**
     * Updates and deletes keys as the edits demand, in rows and in the overflow; returns the keys that are new to the
     * table, in the order of their edits.
     */
    List<LooseKey> apply(List<RowEdit> edits, PlannedRows rows, OverflowingKeys overflowing) {
        List<LooseKey> newKeys = new ArrayList<>();
        int keysPerCall = Math.max(1, rows.parent().placesPerCall() / addressing.ways());
        for (int from = 0; from < edits.size(); from += keysPerCall) {
            List<RowEdit> batch = edits.subList(from, Math.min(edits.size(), from + keysPerCall));
            rows.parent().fetch(candidatesOf(batch));
            batch.forEach(edit -> apply(edit, rows, overflowing).ifPresent(newKeys::add));
        }
        return newKeys;
    }

    private Optional<LooseKey> apply(RowEdit edit, PlannedRows rows, OverflowingKeys overflowing) {
        List<RowPlace> candidates = candidates(edit.key());
        long tag = addressing.tag(edit.key());
        Optional<RowPlace> place = currentPlace(edit, candidates, tag, rows.parent());
        Optional<LooseKey> loose = overflowing.find(candidates.getFirst().row(), tag, edit);
        Optional<byte[]> current = place.map(rows.parent()::row).or(() -> loose.map(LooseKey::row));
        Optional<LooseKey> wanted =
                edit.wanted(current.map(byte[]::clone)).map(row -> new LooseKey(candidates, checked(row, tag)));
        if (place.isPresent()) {
            edited.add(place.get());
            rows.put(place.get(), wanted.map(LooseKey::row).orElseGet(() -> new byte[rowBytes]));
            return Optional.empty();
        }
        if (loose.isPresent()) {
            overflowing.remove(loose.get());
            wanted.ifPresent(overflowing::put);
            return Optional.empty();
        }
        return wanted;
    }

    private Optional<RowPlace> currentPlace(RowEdit edit, List<RowPlace> candidates, long tag, ParentEpochRows parent) {
        List<RowPlace> places = candidates.stream()
                .filter(place -> RowTag.matches(parent.row(place), 0, tag))
                .filter(place -> edit.isAbout(parent.row(place)) && !edited.contains(place))
                .toList();
        if (places.size() > 1 && edit.isByTagAlone()) {
            throw FailureReason.SNAPSHOT_INVALID.because("A key is in " + places.size() + " rows at once.");
        }
        return places.stream().findFirst();
    }

    private byte[] checked(byte[] wanted, long tag) {
        if (wanted.length != rowBytes || !RowTag.matches(wanted, 0, tag)) {
            throw FailureReason.INTERNAL.because("A wanted row has the wrong width, or lacks the tag of its key.");
        }
        return wanted.clone();
    }

    private List<RowPlace> candidatesOf(List<RowEdit> edits) {
        return edits.stream()
                .flatMap(edit -> candidates(edit.key()).stream())
                .distinct()
                .toList();
    }

    private List<RowPlace> candidates(byte[] key) {
        return LooseKey.candidates(addressing, addressing.row(0, key), addressing.tag(key));
    }
}
