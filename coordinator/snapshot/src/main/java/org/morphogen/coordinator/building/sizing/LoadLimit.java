package org.morphogen.coordinator.building.sizing;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SourceInfo;

/**
 * The load at which a table needs a renewal. A manifest has it as an entry of {@code sources}: released clients refuse
 * unknown fields but accept any format there, and released servers keep the entry when they save a snapshot.
 *
 * @param checkBlocks number of blocks between two checks; the same for all tables of a snapshot
 * @param perMille the limit, as {@link RowDemand#perMille} measures it
 */
public record LoadLimit(String table, long checkBlocks, int perMille) {
    /** Twenty minutes. A renewal comes one check after its cause, and by then Ethereum has finalized that block. */
    public static final long DEFAULT_CHECK_BLOCKS = 100;

    private static final Pattern FORMAT = Pattern.compile("forecast check=([1-9]\\d{0,17}) limit=(\\d{1,4})");

    /** Returns the limits that a manifest states; none if its tables have fixed load factors. */
    public static List<LoadLimit> of(Manifest manifest) {
        return manifest.sources().stream()
                .flatMap(source -> read(source).stream())
                .toList();
    }

    /** Returns the number of blocks between two checks, if the snapshot is renewed by load under either sizing. */
    public static Optional<Long> checkBlocksOf(Manifest manifest) {
        return of(manifest).stream().findFirst().map(LoadLimit::checkBlocks).or(manifest::loadCheckBlocks);
    }

    private static Optional<LoadLimit> read(SourceInfo source) {
        Matcher fields = FORMAT.matcher(source.format());
        return fields.matches()
                ? Optional.of(new LoadLimit(
                        source.table(), Long.parseLong(fields.group(1)), Integer.parseInt(fields.group(2))))
                : Optional.empty();
    }

    /** Returns the manifest's entry. */
    public SourceInfo source() {
        return new SourceInfo(table, "forecast check=" + checkBlocks + " limit=" + perMille, Bytes32.ZERO);
    }
}
