package org.morphogen.client.internal.view;

import java.util.ArrayList;
import java.util.List;
import org.morphogen.transport.Limits;

/**
 * The chunks of one way of one table that a shard holds.
 *
 * @param way not negative
 * @param spans ascending and disjoint; at least one, at most {@link Limits#MAX_RANGES_PER_WAY}. Adjacent spans are
 *     joined: queries contain the spans, so a party could otherwise recognise a client by spans that it cut differently
 *     for each client
 */
public record HeldWay(String table, int way, List<ChunkSpan> spans) {
    public HeldWay {
        spans = List.copyOf(spans);
        if (way < 0) {
            throw new IllegalArgumentException("way: must be below 2^31");
        }
        if (spans.isEmpty() || spans.size() > Limits.MAX_RANGES_PER_WAY) {
            throw new IllegalArgumentException(
                    "ranges: " + spans.size() + " ranges; 1 to " + Limits.MAX_RANGES_PER_WAY + " are allowed");
        }
        for (int i = 1; i < spans.size(); i++) {
            if (spans.get(i).first() < spans.get(i - 1).end()) {
                throw new IllegalArgumentException("ranges: not ascending and disjoint");
            }
        }
        spans = joined(spans);
    }

    /** Returns whether the chunk with this index is among them. */
    public boolean has(int chunk) {
        return spans.stream().anyMatch(span -> span.first() <= chunk && chunk < span.end());
    }

    private static List<ChunkSpan> joined(List<ChunkSpan> spans) {
        List<ChunkSpan> joined = new ArrayList<>();
        for (ChunkSpan span : spans) {
            if (!joined.isEmpty() && joined.getLast().end() == span.first()) {
                ChunkSpan before = joined.removeLast();
                joined.add(new ChunkSpan(before.first(), before.count() + span.count()));
            } else {
                joined.add(span);
            }
        }
        return List.copyOf(joined);
    }
}
