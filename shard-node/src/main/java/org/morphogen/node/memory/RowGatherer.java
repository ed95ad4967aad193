package org.morphogen.node.memory;

import java.util.List;

/** Reads single rows of any chunks of one device in one go. Those of the same device are equal. Thread-safe. */
public interface RowGatherer {
    /** A row, by its number in its chunk. */
    record Place(ChunkRows chunk, int row) {}

    /** Returns the plain rows at these places, in their order. They must be at least one, and of equal width. */
    List<byte[]> gather(List<Place> places);
}
