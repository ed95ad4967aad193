package org.morphogen.coordinator.building.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.hash.Bytes32;

/**
 * What a thread has made of a {@link StateBatch}.
 *
 * @param parts parts of tries, in the order of their leaves
 * @param pieces the settled pieces of all parts
 * @param contracts key and storage root of each account that has storage
 * @param codes hashes of the code that accounts have
 * @param accounts rows for the table of accounts, if one is asked for; see {@link AccountRows}
 */
record BuiltBatch(
        StateBatch batch,
        List<TriePart> parts,
        Pieces pieces,
        Records contracts,
        Set<Bytes32> codes,
        Records accounts) {
    BuiltBatch(StateBatch batch) {
        this(batch, new ArrayList<>(), Pieces.of(batch.entries()), new Records(), new HashSet<>(), new Records());
    }
}
