package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.morphogen.client.lookup.Address;
import org.morphogen.hash.Bytes32;

/**
 * JSON-RPC's hex encoding of quantities and bytes. Parsing throws an IllegalArgumentException that never echoes the
 * input.
 */
public final class Hex {
    public static final int ADDRESS_DIGITS = 40;

    private static final Pattern NUMBER = Pattern.compile("0x[0-9a-fA-F]{1,64}");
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

    /** Encodes an address as lower-case hex. Do not log the result, which reveals what the user looks up. */
    public static String of(Address address) {
        return "0x" + address.secretWord().hex().substring(2 * Bytes32.LENGTH - ADDRESS_DIGITS);
    }

    public static BigInteger number(JsonNode text) {
        if (!NUMBER.matcher(text.asText()).matches()) {
            throw new IllegalArgumentException("a number is missing or malformed");
        }
        return new BigInteger(text.asText().substring(2), RADIX);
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
        String digits = text.asText();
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
