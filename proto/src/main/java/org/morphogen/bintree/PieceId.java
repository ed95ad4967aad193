package org.morphogen.bintree;

import org.apache.commons.codec.digest.Blake3;
import org.morphogen.row.BytesN;
import org.morphogen.trie.StoredKey;

/** Names a piece. A branch and a group with one prefix have the same row key, in different tables. */
public record PieceId(Prefix prefix, boolean isBranch) implements StoredKey {
    @Override
    public byte[] bytes() {
        byte[] encoded = prefix.encoded();
        return encoded.length > BytesN.MAX_KEY_BYTES ? Blake3.hash(encoded) : encoded;
    }

    public Zone zone() {
        return Zone.of(prefix);
    }

    /** Whether a row may hold it. Clients ask for no deeper branches, so those stay in the overflow. */
    public boolean isInRows(int levels) {
        return !isBranch || zone().level(prefix) < levels;
    }
}
