package org.morphogen.coordinator.building.table;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Sha256;
import org.morphogen.snapshot.BlockInfo;

/**
 * The value from which all hash seeds of a snapshot are derived. It makes builds repeatable: the same seed and input
 * give the same snapshot. It is not secret.
 *
 * @param hex 64 lower-case hex digits
 */
public record MasterSeed(String hex) {
    private static final Pattern HEX = Pattern.compile("[0-9a-f]{64}");
    private static final byte[] DOMAIN = "morphogen master seed v1".getBytes(StandardCharsets.UTF_8);

    public MasterSeed {
        if (!HEX.matcher(hex).matches()) {
            throw FailureReason.SETTINGS_INVALID.because("seed: is not 64 lower-case hex digits.");
        }
    }

    /**
     * Derives the master seed from a block, so that both parties get the same one without communicating. It is the
     * SHA-256 of the text {@code morphogen master seed v1} and the 32 bytes of the block's hash.
     */
    public static MasterSeed of(BlockInfo block) {
        MessageDigest sha256 = Sha256.digest();
        sha256.update(DOMAIN);
        sha256.update(block.hash().bytes());
        return new MasterSeed(HexFormat.of().formatHex(sha256.digest()));
    }

    /** Returns the seed as 32 bytes. */
    public byte[] bytes() {
        return HexFormat.of().parseHex(hex);
    }
}
