package org.morphogen.client.internal.state;

import com.google.common.primitives.Bytes;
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
import org.morphogen.hash.Keccak256;

/**
 * The round of lookups for some codes. For each it asks for all pages that the longest code has; random keys take the places of
 * codes that are not wanted. Secret; used once, by one thread.
 */
final class CodePages {
    /** Name of the table with the code of all accounts. */
    private static final String TABLE = "code";
    /** The most ways to join a code's pages that are tried. Each further page under a tag costs its maker hours of a GPU. */
    private static final int MAX_TRIES = 256;

    private final List<Bytes32> wanted;
    private final int pages;
    private final PinnedLookups.Prepared prepared;
    private List<FoundItems> found = List.of();
    private long answeredAt;
    private int tries;

    /** @param wanted the hashes of up to {@code count} codes */
    CodePages(PinnedLookups lookups, List<Bytes32> wanted, int count, int pages) {
        this.wanted = List.copyOf(wanted);
        this.pages = pages;
        List<LookupKey> keys = new ArrayList<>();
        for (int i = 0; i < count * pages; i++) {
            keys.add(BytesKey.of(
                    i < wanted.size() * pages ? key(wanted.get(i / pages), i % pages) : TrieRoundTrips.randomKey()));
        }
        this.prepared = lookups.prepare(List.of(new TableKeys(TABLE, keys)));
    }

    private static byte[] key(Bytes32 hash, int page) {
        byte[] key = new byte[Bytes32.LENGTH + 1];
        hash.write(key, 0);
        key[Bytes32.LENGTH] = (byte) page;
        return key;
    }

    /** Sends the lookups, and returns whether all rows had the right seals. */
    boolean ask() throws InterruptedException {
        TableAnswers answers = prepared.send().getFirst();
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
        tries = 0;
        return joined(hash, new byte[0], pagesOf(hash));
    }

    /** Whether all pages of a code that was not found are full: it is longer than what was asked for. */
    boolean isCutOff(Bytes32 hash) {
        return pagesOf(hash).stream().allMatch(page -> page.contents().stream().anyMatch(CodePages::isFull));
    }

    /** Whether a row of a code has found no key in the lanes. */
    boolean hasMisfit(Bytes32 hash) {
        return pagesOf(hash).stream().anyMatch(FoundItems::misfit);
    }

    private List<FoundItems> pagesOf(Bytes32 hash) {
        int first = wanted.indexOf(hash) * pages;
        return found.subList(first, first + pages);
    }

    private static boolean isFull(byte[] page) {
        return page.length == StateReaderSettings.PAGE_BYTES;
    }

    /** Tries every page under a tag, the longest code first. */
    private Optional<byte[]> joined(Bytes32 hash, byte[] start, List<FoundItems> rest) {
        for (byte[] page : rest.isEmpty() ? List.<byte[]>of() : rest.getFirst().contents()) {
            if (tries >= MAX_TRIES) {
                break;
            }
            Optional<byte[]> code =
                    joined(hash, Bytes.concat(start, page), isFull(page) ? rest.subList(1, rest.size()) : List.of());
            if (code.isPresent()) {
                return code;
            }
        }
        tries++;
        return Optional.of(start).filter(code -> Keccak256.of(code).equals(hash));
    }
}
