package org.morphogen.trie;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.hash.Sha256;

/** Pieces of tries by their keys in hex, as two tables would hold them. */
final class Pieces implements PieceSink, PieceReader {
    private static final HexFormat HEX = HexFormat.of();

    private final SortedMap<String, byte[]> branches = new TreeMap<>();
    private final SortedMap<String, byte[]> groups = new TreeMap<>();
    private int reads;

    /** Takes a piece, which must be the first with its key. */
    @Override
    public void accept(PieceKey key, byte[] piece) {
        byte[] before = of(key).put(HEX.formatHex(key.bytes()), piece);
        if (before != null) {
            throw new AssertionError("a piece came twice: " + HEX.formatHex(key.bytes()));
        }
    }

    @Override
    public Map<PieceKey, List<byte[]>> read(Set<PieceKey> keys) {
        reads++;
        Map<PieceKey, List<byte[]>> found = new HashMap<>();
        keys.forEach(key -> found.put(key, items(key)));
        return found;
    }

    /** Returns what stands under a key. */
    List<byte[]> items(PieceKey key) {
        byte[] piece = of(key).get(HEX.formatHex(key.bytes()));
        return piece == null ? List.of() : List.of(piece);
    }

    /** Returns how often {@link #read} was called since the last time. */
    int takeReads() {
        int taken = reads;
        reads = 0;
        return taken;
    }

    /** Applies what an editor found, which must be true differences. */
    void apply(ChangedTrie trie) {
        trie.pieces().forEach((key, change) -> {
            String name = HEX.formatHex(key.bytes());
            byte[] before = change.after().isPresent()
                    ? of(key).put(name, change.after().get())
                    : of(key).remove(name);
            if (!Arrays.equals(before, change.before().orElse(null)) || change.isNone()) {
                throw new AssertionError("no difference, or one from something else: " + name);
            }
        });
    }

    private SortedMap<String, byte[]> of(PieceKey key) {
        return key.shape() == PieceKey.Shape.BRANCH ? branches : groups;
    }

    SortedMap<String, byte[]> branches() {
        return branches;
    }

    SortedMap<String, byte[]> groups() {
        return groups;
    }

    /** Returns the digest that files of vectors have. */
    String digest() {
        MessageDigest sha256 = Sha256.digest();
        branches.forEach((key, piece) -> update(sha256, key, piece));
        groups.forEach((key, piece) -> update(sha256, key, piece));
        return HEX.formatHex(sha256.digest());
    }

    private static void update(MessageDigest sha256, String key, byte[] piece) {
        byte[] bytes = HEX.parseHex(key);
        sha256.update(ByteBuffer.allocate(4).putInt(bytes.length).array());
        sha256.update(bytes);
        sha256.update(ByteBuffer.allocate(4).putInt(piece.length).array());
        sha256.update(piece);
    }

    /** Compares the bytes of all pieces. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Pieces that && same(branches, that.branches) && same(groups, that.groups);
    }

    private static boolean same(Map<String, byte[]> one, Map<String, byte[]> other) {
        return one.keySet().equals(other.keySet())
                && one.entrySet().stream()
                        .allMatch(piece -> Arrays.equals(piece.getValue(), other.get(piece.getKey())));
    }

    @Override
    public int hashCode() {
        return branches.keySet().hashCode() + groups.keySet().hashCode();
    }

    @Override
    public String toString() {
        return "branches " + branches.keySet() + ", groups " + groups.keySet();
    }
}
