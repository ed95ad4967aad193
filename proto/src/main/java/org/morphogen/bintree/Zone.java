package org.morphogen.bintree;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The parts of the tree, which a key's first byte selects. Each has two tables; the pieces above the zones lie in the first's. */
public enum Zone {
    ACCOUNTS(0x00, 34),
    /** Code is needed only for the root, so no client asks for these pieces. */
    CHUNKS(0x01, 34),
    SLOTS(0xff, 66);

    /** The zone's byte and the hash of an address. */
    static final int ADDRESS_NIBBLES = 66;

    private final byte firstByte;
    private final int keyBytes;

    Zone(int firstByte, int keyBytes) {
        this.firstByte = (byte) firstByte;
        this.keyBytes = keyBytes;
    }

    public static Zone of(Prefix prefix) {
        if (prefix.nibbles() > 0 && prefix.nibble(0) == 0xf) {
            return SLOTS;
        }
        return prefix.nibbles() > 1 && prefix.nibble(1) == 1 ? CHUNKS : ACCOUNTS;
    }

    /** Fails with IllegalArgumentException for a byte that begins no key. */
    static Zone withFirstByte(byte first) {
        for (Zone zone : values()) {
            if (zone.firstByte == first) {
                return zone;
            }
        }
        throw new IllegalArgumentException("no such zone");
    }

    byte firstByte() {
        return firstByte;
    }

    int keyBytes() {
        return keyBytes;
    }

    /** Returns the name of the zone's entry among a manifest's tries. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns a branch's level. A slot's path has two series of levels: among the contracts, and within its own. */
    public int level(Prefix branch) {
        int length = branch.nibbles();
        return switch (this) {
            case ACCOUNTS -> length;
            case CHUNKS -> 0;
            case SLOTS -> length <= ADDRESS_NIBBLES ? length - 1 : length - ADDRESS_NIBBLES - 1;
        };
    }

    /** Returns the prefixes of a key whose level is below {@code levels}. Their number is the same for all keys. */
    public List<Prefix> prefixesOf(Prefix key, int levels) {
        IntStream starts = this == SLOTS ? IntStream.of(1, ADDRESS_NIBBLES + 1) : IntStream.of(0);
        return starts.flatMap(start -> IntStream.range(start, start + levels))
                .mapToObj(key::first)
                .toList();
    }
}
