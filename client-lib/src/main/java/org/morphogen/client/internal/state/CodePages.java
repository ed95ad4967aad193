package org.morphogen.client.internal.state;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.internal.query.TableKeys;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.AccountLeaf;

/**
 * The round of lookups for code. It always asks for all pages that the longest code has; random keys take the places of pages
 * that are not needed, all of them if the code is known or the account has none. Used once, by one thread.
 */
final class CodePages {
    /** Name of the table with the code of all accounts. */
    private static final String TABLE = "code";

    private final PinnedLookups lookups;
    private final int pages;
    private final KnownCode known;
    private long answeredAt;
    private boolean cutOff;

    CodePages(PinnedLookups lookups, int pages, KnownCode known) {
        this.lookups = lookups;
        this.pages = pages;
        this.known = known;
    }

    /**
     * Returns the code with this hash, or empty if the answers do not contain it.
     *
     * @param hash empty if the account's proof has failed
     */
    Optional<byte[]> ask(Optional<Bytes32> hash) throws InterruptedException {
        Optional<byte[]> atHand = hash.flatMap(this::atHand);
        Optional<Bytes32> wanted = atHand.isPresent() ? Optional.empty() : hash;
        List<LookupKey> keys = new ArrayList<>();
        for (int page = 0; page < pages; page++) {
            keys.add(BytesKey.of(key(wanted, page)));
        }
        List<FoundItems> found =
                lookups.ask(List.of(new TableKeys(TABLE, keys))).getFirst().items();
        answeredAt = System.nanoTime();
        if (!found.stream().allMatch(FoundItems::intact)) {
            return Optional.empty();
        }
        return atHand.or(() -> wanted.flatMap(codeHash -> joined(codeHash, found)));
    }

    /** Whether the answers were intact and all their pages full, and yet not the code: it is longer than what was asked for. */
    boolean isCutOff() {
        return cutOff;
    }

    /** Returns when the last answer arrived, as {@link System#nanoTime} tells it. */
    long answeredAt() {
        return answeredAt;
    }

    private Optional<byte[]> atHand(Bytes32 hash) {
        return hash.equals(AccountLeaf.NO_CODE) ? Optional.of(new byte[0]) : known.find(hash);
    }

    private static byte[] key(Optional<Bytes32> wanted, int page) {
        if (wanted.isEmpty()) {
            return TrieRoundTrips.randomKey();
        }
        byte[] key = new byte[Bytes32.LENGTH + 1];
        wanted.get().write(key, 0);
        key[Bytes32.LENGTH] = (byte) page;
        return key;
    }

    private Optional<byte[]> joined(Bytes32 hash, List<FoundItems> found) {
        ByteArrayOutputStream code = new ByteArrayOutputStream();
        found.forEach(page -> page.contents().stream().findFirst().ifPresent(code::writeBytes));
        byte[] bytes = code.toByteArray();
        if (!Keccak256.of(bytes).equals(hash)) {
            cutOff = bytes.length == pages * StateReaderSettings.PAGE_BYTES;
            return Optional.empty();
        }
        known.add(hash, bytes);
        return Optional.of(bytes);
    }
}
