package org.morphogen.client.internal.state;

import java.util.List;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.internal.query.TableAnswers;
import org.morphogen.client.internal.query.TableKeys;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;

/** The round of lookups for a pool of pages. Secret; used once, by one thread. */
final class CodePages {
    private final PagePool pool;
    private final PinnedLookups.Prepared prepared;
    private List<FoundItems> found = List.of();
    private long answeredAt;

    CodePages(PinnedLookups lookups, PagePool pool) {
        this.pool = pool;
        List<LookupKey> keys = pool.keys().stream().<LookupKey>map(BytesKey::of).toList();
        this.prepared = lookups.prepare(List.of(new TableKeys(CodeTable.NAME, keys)));
    }

    /** Sends the lookups, and returns whether all rows had the right seals. */
    boolean ask() throws InterruptedException {
        TableAnswers answers = prepared.send(() -> {}).getFirst();
        answeredAt = System.nanoTime();
        found = answers.items();
        return found.stream().allMatch(FoundItems::intact);
    }

    /** Returns when the last answer arrived, as {@link System#nanoTime} tells it. */
    long answeredAt() {
        return answeredAt;
    }

    PagePool.Joined join() {
        return pool.join(found);
    }
}
