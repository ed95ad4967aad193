package org.morphogen.client.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.internal.query.TableAnswers;
import org.morphogen.client.internal.query.TableKeys;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.hash.Bytes32;

/**
 * The round of lookups for some codes. For each it asks for all pages that the longest code has; random keys take the places of
 * codes that are not wanted. Secret; used once, by one thread.
 */
final class CodePages {
    private final List<Bytes32> wanted;
    private final int pages;
    private final PinnedLookups.Prepared prepared;
    private List<FoundItems> found = List.of();
    private long answeredAt;

    /** @param wanted the hashes of up to {@code count} codes */
    CodePages(PinnedLookups lookups, List<Bytes32> wanted, int count, int pages) {
        this.wanted = List.copyOf(wanted);
        this.pages = pages;
        List<LookupKey> keys = new ArrayList<>();
        for (int i = 0; i < count * pages; i++) {
            keys.add(BytesKey.of(
                    i < wanted.size() * pages
                            ? CodeTable.key(wanted.get(i / pages), i % pages)
                            : TrieRoundTrips.randomKey()));
        }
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

    /** Returns a wanted code, or empty if the answers do not contain it. */
    Optional<byte[]> code(Bytes32 hash) {
        return CodeTable.join(
                hash, pagesOf(hash).stream().map(FoundItems::contents).toList());
    }

    /** Whether all pages of a code that was not found are full: it is longer than what was asked for. */
    boolean isCutOff(Bytes32 hash) {
        return pagesOf(hash).stream().allMatch(page -> page.contents().stream().anyMatch(CodeTable::isFull));
    }

    /** Whether a row of a code has found no key in the lanes or folds. */
    boolean hasMisfit(Bytes32 hash) {
        return pagesOf(hash).stream().anyMatch(FoundItems::misfit);
    }

    private List<FoundItems> pagesOf(Bytes32 hash) {
        int first = wanted.indexOf(hash) * pages;
        return found.subList(first, first + pages);
    }
}
