package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Reads a state batch by batch, and checks the order of its entries. Not thread-safe. */
final class StateBatches {
    private static final byte[] NONE = new byte[0];

    private final StateSource source;
    private Records ahead = new Records();
    private Optional<StateEntryKind> kindAhead;
    private byte[] before = NONE;
    private long first = 1;

    /**
     * A place between two batches.
     *
     * @param entries number of accounts, slots and codes before it
     * @param lastKey the key before it in hex; no digits if entries of another kind follow
     */
    record Place(Bookmark bookmark, long entries, String lastKey) {}

    StateBatches(StateSource source) throws IOException {
        this.source = source;
        this.kindAhead = source.read(ahead);
    }

    /** Returns the batches after a place, to which the source has been moved. */
    static StateBatches after(Place place, StateSource source) throws IOException {

        StateBatches batches = new StateBatches(source);
        batches.first = place.entries() + 1;
        batches.before = HexFormat.of().parseHex(place.lastKey());
        return batches;
    }

    /** Returns the next entries, or empty at the end. */
    Optional<StateBatch> next() throws IOException {
        if (kindAhead.isEmpty()) {
            return Optional.empty();
        }
        StateEntryKind kind = kindAhead.get();
        Records entries = ahead;
        ahead = entries.emptyLikeThis();
        Optional<Bookmark> bookmark = source.bookmark();
        kindAhead = source.read(ahead);
        boolean goesOn = kindAhead.equals(Optional.of(kind));
        byte[] last = goesOn ? entries.key(entries.count() - 1) : NONE;
        Optional<Place> end = bookmark.filter(_ -> kindAhead.isPresent())
                .map(at -> new Place(
                        at, first - 1 + entries.count(), HexFormat.of().formatHex(last)));
        StateBatch batch = new StateBatch(kind, entries, first, before, goesOn ? ahead.key(0) : NONE, end);
        checkOrder(batch);
        before = last;
        first += entries.count();
        return Optional.of(batch);
    }

    private void checkOrder(StateBatch batch) {
        if (kindAhead.isPresent() && kindAhead.get().compareTo(batch.kind()) < 0) {
            throw outOfOrder(
                    batch,
                    batch.entries().count(),
                    "a " + kindAhead.get().text() + " after the first "
                            + batch.kind().text());
        }
        if (batch.kind() == StateEntryKind.CODE) {
            return;
        }
        Records entries = batch.entries();
        if (!batch.continuesAscending()) {
            throw notAscending(batch, 0);
        }
        for (int i = 1; i < entries.count(); i++) {
            if (entries.compareKeys(i - 1, i) >= 0) {
                throw notAscending(batch, i);
            }
        }
    }

    private static MorphogenException notAscending(StateBatch batch, int entry) {
        String key = HexFormat.of().formatHex(batch.entries().key(entry));
        return outOfOrder(
                batch,
                entry,
                "the " + batch.kind().text() + " 0x" + key + ", which does not sort after the" + " previous one");
    }

    private static MorphogenException outOfOrder(StateBatch batch, int entry, String what) {
        long number = batch.number(entry);
        return FailureReason.REQUEST_INVALID
                .because("state: entry " + number + " is " + what
                        + ". All accounts must come first, then all slots, each"
                        + " once and in ascending order, as geth exports them.")
                .with("entry", Long.toString(number));
    }
}
