package org.morphogen.client.internal.round;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundRecords;

/**
 * Turns pairs of one round into records that look random, and opens what comes back. Who has another secret makes other
 * records, and can open none of these. Not thread-safe.
 */
public final class RoundSeal {
    private static final byte[] DOMAIN = "morphogen round v1".getBytes(StandardCharsets.UTF_8);
    private static final int SEAL_BYTES = 12;
    private static final int CIPHER_KEY_END = 32;

    // Finding an algorithm takes as long as using it, so these objects serve for all keys.
    private final Mac derivation;
    private final Mac seals = mac("HmacSHA256", new byte[1]);
    private final Cipher cipher;
    private final int rowBytes;

    /** Creates the seal of a round with rows of this length, from the secret that all who take part have. */
    public RoundSeal(byte[] secret, RoundId round, int rowBytes) {
        Mac ofRound = mac("HmacSHA512", secret);
        ofRound.update(DOMAIN);
        ofRound.update(round.bytes());
        this.derivation = mac("HmacSHA512", ofRound.doFinal());
        this.rowBytes = rowBytes;
        try {
            this.cipher = Cipher.getInstance("AES/CTR/NoPadding");
        } catch (GeneralSecurityException e) {
            throw missing("AES/CTR", e);
        }
    }

    /** What belongs to one key: where its row is, and what opens it. */
    public final class SealedKey {
        private final byte[] derived;

        private SealedKey(byte[] key) {
            this.derived = derivation.doFinal(key);
        }

        /** Returns what the parties see of the key. */
        public byte[] handle() {
            return Arrays.copyOf(derived, RoundRecords.HANDLE_BYTES);
        }

        /** Returns the record of the key with this value. */
        public byte[] record(byte[] value) {
            byte[] text = ByteBuffer.allocate(rowBytes - SEAL_BYTES)
                    .putShort((short) value.length)
                    .put(value)
                    .array();
            byte[] seal = sealOf(text);
            return ByteBuffer.allocate(RoundRecords.HANDLE_BYTES + rowBytes)
                    .put(handle())
                    .put(seal)
                    .put(crypt(seal, text))
                    .array();
        }

        /** Returns the value in a row, or empty if the row is not this key's. Its time does not depend on which it is. */
        public Optional<byte[]> open(byte[] row) {
            byte[] seal = Arrays.copyOf(row, SEAL_BYTES);
            byte[] text = crypt(seal, Arrays.copyOfRange(row, SEAL_BYTES, row.length));
            boolean mine = MessageDigest.isEqual(seal, sealOf(text));
            int length = Short.toUnsignedInt(ByteBuffer.wrap(text).getShort());
            byte[] value = Arrays.copyOfRange(text, Short.BYTES, Math.min(Short.BYTES + length, text.length));
            return mine && length <= text.length - Short.BYTES ? Optional.of(value) : Optional.empty();
        }

        private byte[] sealOf(byte[] text) {
            try {
                seals.init(new SecretKeySpec(
                        derived, CIPHER_KEY_END, derived.length - CIPHER_KEY_END, seals.getAlgorithm()));
                return Arrays.copyOf(seals.doFinal(text), SEAL_BYTES);
            } catch (GeneralSecurityException e) {
                throw missing(seals.getAlgorithm(), e);
            }
        }

        private byte[] crypt(byte[] seal, byte[] text) {
            try {
                cipher.init(
                        Cipher.ENCRYPT_MODE,
                        new SecretKeySpec(derived, RoundRecords.HANDLE_BYTES, RoundRecords.HANDLE_BYTES, "AES"),
                        new IvParameterSpec(Arrays.copyOf(seal, RoundRecords.HANDLE_BYTES)));
                return cipher.doFinal(text);
            } catch (GeneralSecurityException e) {
                throw missing(cipher.getAlgorithm(), e);
            }
        }

        @Override
        public String toString() {
            return "SealedKey[hidden]";
        }
    }

    /** Returns what belongs to a key. */
    public SealedKey key(byte[] key) {
        return new SealedKey(key);
    }

    private static Mac mac(String algorithm, byte[] key) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(key, algorithm));
            return mac;
        } catch (GeneralSecurityException e) {
            throw missing(algorithm, e);
        }
    }

    private static IllegalStateException missing(String algorithm, GeneralSecurityException why) {
        return new IllegalStateException("this JVM does not support " + algorithm, why);
    }

    @Override
    public String toString() {
        return "RoundSeal[hidden]";
    }
}
