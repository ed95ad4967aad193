package org.morphogen.client.proof;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.morphogen.hash.Bytes32;

/**
 * The first pages of codes that were too long for their share of a {@link Wave}, for the next wave to go on from. They
 * are unproven: never store or run them. Holds the 16 codes that were extended last. Secret; immutable.
 */
public final class UnfinishedCodes {
    public static final UnfinishedCodes NONE = new UnfinishedCodes(new LinkedHashMap<>());

    private static final int MAX_CODES = 16;

    private final SequencedMap<Bytes32, List<List<byte[]>>> codes;

    private UnfinishedCodes(SequencedMap<Bytes32, List<List<byte[]>>> codes) {
        this.codes = codes;
    }

    public boolean isEmpty() {
        return codes.isEmpty();
    }

    /** Returns all candidates for each of a code's first pages. Nobody may modify the arrays. */
    public List<List<byte[]>> pagesOf(Bytes32 hash) {
        return codes.getOrDefault(hash, List.of());
    }

    /** Returns a copy in which a code has these pages. Without any, the code is dropped. */
    public UnfinishedCodes with(Bytes32 hash, List<List<byte[]>> pages) {
        SequencedMap<Bytes32, List<List<byte[]>>> next = new LinkedHashMap<>(codes);
        next.remove(hash);
        if (!pages.isEmpty()) {
            next.put(hash, pages.stream().map(List::copyOf).toList());
        }
        if (next.size() > MAX_CODES) {
            next.pollFirstEntry();
        }
        return new UnfinishedCodes(next);
    }

    /**
     * For callers whose waves overlap: returns a copy with the changes of a wave that was given {@code before} and
     * returned {@code after}. Pages that another wave has dropped meanwhile may be forged, and do not come back.
     */
    public UnfinishedCodes merge(UnfinishedCodes before, UnfinishedCodes after) {
        UnfinishedCodes merged = this;
        for (Bytes32 hash : before.codes.keySet()) {
            if (!after.codes.containsKey(hash)) {
                merged = merged.with(hash, List.of());
            }
        }
        for (Bytes32 hash : after.codes.keySet()) {
            List<List<byte[]>> given = before.pagesOf(hash);
            if (pagesOf(hash).equals(given) && !after.pagesOf(hash).equals(given)) {
                merged = merged.with(hash, after.pagesOf(hash));
            }
        }
        return merged;
    }

    @Override
    public String toString() {
        return "UnfinishedCodes[hidden]";
    }
}
