package org.morphogen.coordinator.following.delta;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.RowSchema;
import org.morphogen.row.RowTag;
import org.morphogen.row.Seal;

/**
 * Reads and caches a table's rows as they are at the parent epoch, that is, before the planned block. When the cache is
 * full, it drops all rows and starts again; the results are the same, but the reader is called more often. Not
 * thread-safe.
 */
final class ParentEpochRows {
    private final RowReader reader;
    private final RowSchema schema;
    private final Seal seal;
    private final PlanningBounds bounds;
    private final Map<RowPlace, byte[]> cached = new HashMap<>();

    ParentEpochRows(RowReader reader, RowSchema schema, PlanningBounds bounds) {
        this.reader = reader;
        this.schema = schema;
        this.seal = schema.seal();
        this.bounds = bounds;
    }

    /**
     * Returns the maximum number of rows in one call to the reader. After a {@link #fetch} of at most this many rows,
     * all of them are cached.
     */
    int placesPerCall() {
        return bounds.placesPerCall();
    }

    /** Returns how many more rows fit into the cache. */
    int room() {
        return bounds.cachedRows() - cached.size();
    }

    /** Returns the row at a place if it is cached; callers must not modify it. */
    Optional<byte[]> cached(RowPlace place) {
        return Optional.ofNullable(cached.get(place));
    }

    /** Returns the row at a place, and reads it first if it is not cached; callers must not modify it. */
    byte[] row(RowPlace place) {
        return cached(place).orElseGet(() -> {
            fetch(List.of(place));
            return cached(place).orElseThrow();
        });
    }

    /**
     * Reads the rows at these places into the cache, in as few calls to the reader as possible. Skips rows that are
     * cached already. No place may occur twice.
     */
    void fetch(List<RowPlace> places) {
        if (places.size() <= room()) {
            readInCalls(missing(places));
            return;
        }
        // The rows do not all fit into the cache. Reads them in parts and clears the cache only between two parts, so
        // that the rows requested last are cached at the end.
        for (int from = 0; from < places.size(); from += placesPerCall()) {
            List<RowPlace> part = places.subList(from, Math.min(places.size(), from + placesPerCall()));
            if (missing(part).size() > room()) {
                cached.clear();
            }
            readInCalls(missing(part));
        }
    }

    private List<RowPlace> missing(List<RowPlace> places) {
        List<RowPlace> missing = new ArrayList<>();
        for (RowPlace place : places) {
            if (!cached.containsKey(place)) {
                missing.add(place);
            }
        }
        return missing;
    }

    private void readInCalls(List<RowPlace> places) {
        for (int from = 0; from < places.size(); from += placesPerCall()) {
            read(List.copyOf(places.subList(from, Math.min(places.size(), from + placesPerCall()))));
        }
    }

    private void read(List<RowPlace> places) {
        List<byte[]> rows = reader.read(places);
        if (rows.size() != places.size()) {
            throw FailureReason.INTERNAL.because(
                    "Asked for " + places.size() + " rows, but the reader returned " + rows.size() + ".");
        }
        for (int i = 0; i < rows.size(); i++) {
            cached.put(places.get(i), checked(places.get(i), rows.get(i)));
        }
    }

    /**
     * Checks a row that a node has sent. A delta from a damaged row would spoil that row at all other replicas, so it is
     * better to stop.
     */
    private byte[] checked(RowPlace place, byte[] row) {
        if (row.length != schema.rowBytes()) {
            throw FailureReason.INTERNAL.because(
                    "Rows have " + schema.rowBytes() + " bytes, but the reader returned one of " + row.length + ".");
        }
        boolean emptyOrTagged = RowTag.read(row, 0) != 0 || schema.isEmpty(row, 0);
        if (!emptyOrTagged || !seal.matches(place.way(), place.row(), row, 0, row.length)) {
            throw FailureReason.SNAPSHOT_INVALID.because(
                    "A node has a damaged row: row " + place.row() + " of way " + place.way() + ".");
        }
        return row;
    }
}
