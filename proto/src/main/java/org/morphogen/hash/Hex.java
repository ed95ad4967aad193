package org.morphogen.hash;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.HexFormat;

/**
 * JSON-RPC's hex encoding of quantities and bytes. Parsing throws an IllegalArgumentException that never echoes the
 * input.
 */
public final class Hex {
    public static final int ADDRESS_DIGITS = 40;

    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int RADIX = 16;

    private Hex() {}

    /** Encodes an unsigned number as a hex quantity. */
    public static String of(long number) {
        return "0x" + Long.toHexString(number);
    }

    public static String of(BigInteger number) {
        return "0x" + number.toString(RADIX);
    }

    public static String of(byte[] bytes) {
        return "0x" + HexFormat.of().formatHex(bytes);
    }

    /** Encodes a word as a quantity, without leading zeros. */
    public static String trimmed(Bytes32 word) {
        return of(new BigInteger(1, word.bytes()));
    }

    /** Whether a text is 0x and any number of hex digits. */
    public static boolean isHex(String text) {
        boolean isHex = text.startsWith("0x");
        for (int i = 2; isHex && i < text.length(); i++) {
            isHex = HexFormat.isHexDigit(text.charAt(i));
        }
        return isHex;
    }

    public static BigInteger number(JsonNode text) {
        return number(text.asText());
    }

    /** Parses a quantity: 0x and 1 to 64 digits. */
    public static BigInteger number(String text) {
        return new BigInteger(numberDigits(text), RADIX);
    }

    /** Parses a word whose leading zeros may be missing. */
    public static Bytes32 word(String text) {
        String digits = numberDigits(text);
        return Bytes32.parse("0".repeat(WORD_DIGITS - digits.length()) + digits);
    }

    private static String numberDigits(String text) {
        if (text.length() <= 2 || text.length() > 2 + WORD_DIGITS || !isHex(text)) {
            throw new IllegalArgumentException("a number is missing or malformed");
        }
        return text.substring(2);
    }

    /** Parses a hex quantity. The value must be below 2^62, so that the sum of two values fits in a long. */
    public static long smallNumber(JsonNode text) {
        BigInteger number = number(text);
        if (number.bitLength() > Long.SIZE - 2) {
            throw new IllegalArgumentException("a number is too large");
        }
        return number.longValue();
    }

    public static byte[] bytes(JsonNode text) {
        return bytes(text.asText());
    }

    /** Parses bytes; 0x alone means none. */
    public static byte[] bytes(String digits) {
        if (digits.startsWith("0x")) {
            try {
                return HexFormat.of().parseHex(digits, 2, digits.length());
            } catch (IllegalArgumentException e) {
                // Its message quotes the input, so it must not become the cause.
            }
        }
        throw new IllegalArgumentException("bytes are missing or malformed");
    }

    public static Bytes32 hash(JsonNode text) {
        return Bytes32.of(bytes(text));
    }
}
