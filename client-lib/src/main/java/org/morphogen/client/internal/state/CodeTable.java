package org.morphogen.client.internal.state;

import com.google.common.primitives.Bytes;
import java.util.List;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.KeccakPrefix;

/** How the table with the code of all accounts holds a code: in pages, under its hash and their numbers. */
public final class CodeTable {
    public static final String NAME = "code";

    /** The most ways to join a code's pages that are tried. Each further page under a tag costs its maker hours of a GPU. */
    private static final int MAX_TRIES = 256;

    private final Bytes32 hash;
    private int tries;

    private CodeTable(Bytes32 hash) {
        this.hash = hash;
    }

    public static byte[] key(Bytes32 hash, int page) {
        return Bytes.concat(hash.bytes(), new byte[] {(byte) page});
    }

    /** Returns the code with this hash, if what was found under the keys of its pages contains it. */
    public static Optional<byte[]> join(Bytes32 hash, List<List<byte[]>> pages) {
        return new CodeTable(hash).joined(KeccakPrefix.EMPTY, pages);
    }

    static boolean isFull(byte[] page) {
        return page.length == StateReaderSettings.PAGE_BYTES;
    }

    /**
     * Returns the rest of the code after {@code start}. Tries every page under a tag, the longest code first. Each page
     * is hashed once, so that an unfinished code takes no longer than a whole one.
     */
    private Optional<byte[]> joined(KeccakPrefix start, List<List<byte[]>> rest) {
        for (byte[] page : rest.isEmpty() ? List.<byte[]>of() : rest.getFirst()) {
            if (tries >= MAX_TRIES) {
                break;
            }
            Optional<byte[]> end = joined(start.append(page), isFull(page) ? rest.subList(1, rest.size()) : List.of());
            if (end.isPresent()) {
                return Optional.of(Bytes.concat(page, end.get()));
            }
        }
        tries++;
        return start.hash().equals(hash) ? Optional.of(new byte[0]) : Optional.empty();
    }
}
