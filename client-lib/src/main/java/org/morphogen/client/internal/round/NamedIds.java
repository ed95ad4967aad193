package org.morphogen.client.internal.round;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.morphogen.hash.Sha256;
import org.morphogen.round.RoundId;

/**
 * Ids that commit to their round's name. A round's keys derive from its id alone, and party 0 says which id a name has:
 * with these ids it cannot give one round's id to another, even long after both parties have forgotten it.
 */
final class NamedIds {
    private static final int NONCE_BYTES = 6;
    /** Tells these ids from the wholly random ones that stored rounds may have. */
    private static final int MARK_BYTES = 4;

    private static final int NAME_AT = NONCE_BYTES + MARK_BYTES;

    private NamedIds() {}

    static RoundId create(String name, RandomGenerator random) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return RoundId.of(id(nonce, name));
    }

    /** Returns whether the id was made for another name than this one. */
    static boolean isOfAnotherName(RoundId id, String name) {
        byte[] stated = id.bytes();
        byte[] expected = id(Arrays.copyOf(stated, NONCE_BYTES), name);
        return Arrays.mismatch(stated, expected) >= NAME_AT;
    }

    /** Returns whether the id was made for this name, and is not a wholly random one. */
    static boolean commitsTo(RoundId id, String name) {
        return Arrays.equals(id.bytes(), id(Arrays.copyOf(id.bytes(), NONCE_BYTES), name));
    }

    private static byte[] id(byte[] nonce, String name) {
        return ByteBuffer.allocate(RoundId.BYTES)
                .put(nonce)
                .put(hash("morphogen round mark", nonce, ""), 0, MARK_BYTES)
                .put(hash("morphogen round name", nonce, name), 0, RoundId.BYTES - NAME_AT)
                .array();
    }

    private static byte[] hash(String domain, byte[] nonce, String name) {
        byte[] before = domain.getBytes(StandardCharsets.UTF_8);
        byte[] after = name.getBytes(StandardCharsets.UTF_8);
        return Sha256.of(ByteBuffer.allocate(before.length + nonce.length + after.length)
                        .put(before)
                        .put(nonce)
                        .put(after)
                        .array())
                .bytes();
    }
}
