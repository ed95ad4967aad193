package org.morphogen.coordinator.feed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Optional;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.PrintableText;

/** Parses and formats the hex values in Ethereum's JSON. Every error message begins with the path of the value. */
public final class JsonHex {
    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int LONG_BITS = 64;

    private JsonHex() {}

    /** Parses a number: 0x and 1 to 64 digits. */
    public static BigInteger quantity(String path, String text) throws InvalidJsonException {
        String digits = digits(path, text);
        if (digits.isEmpty() || digits.length() > WORD_DIGITS) {
            throw new InvalidJsonException(path + ": is not 0x and 1 to 64 hex digits");
        }
        return new BigInteger(digits, 16);
    }

    /** Parses a number below 2^63, such as the number of a block. */
    public static long number(String path, String text) throws InvalidJsonException {
        BigInteger number = quantity(path, text);
        if (number.bitLength() >= LONG_BITS) {
            throw new InvalidJsonException(path + ": must be below 2^63");
        }
        return number.longValue();
    }

    /** Parses the word in a storage slot, 32 bytes whose leading zeros may be missing. */
    public static Bytes32 word(String path, String text) throws InvalidJsonException {
        String digits = digits(path, text);
        if (digits.isEmpty() || digits.length() > WORD_DIGITS) {
            throw new InvalidJsonException(path + ": is not 0x and 1 to 64 hex digits");
        }
        return Bytes32.parse("0".repeat(WORD_DIGITS - digits.length()) + digits);
    }

    /** Parses a hash: 0x and 64 digits. */
    public static Bytes32 hash(String path, String text) throws InvalidJsonException {
        String digits = digits(path, text);
        if (digits.length() != WORD_DIGITS) {
            throw new InvalidJsonException(path + ": is not 0x and 64 hex digits");
        }
        return Bytes32.parse(digits);
    }

    public static AccountAddress address(String path, String text) throws InvalidJsonException {
        byte[] bytes = bytes(path, text);
        if (bytes.length != AccountAddress.LENGTH) {
            throw new InvalidJsonException(
                    path + ": '" + PrintableText.of(text) + "' is not an address: expected 0x and 40 hex digits");
        }
        return AccountAddress.of(bytes);
    }

    /** Parses plain bytes, such as code; 0x alone means no bytes. */
    public static byte[] bytes(String path, String text) throws InvalidJsonException {
        String digits = digits(path, text);
        if (digits.length() % 2 != 0) {
            throw new InvalidJsonException(path + ": has an odd number of hex digits");
        }
        return HexFormat.of().parseHex(digits);
    }

    /** Parses the parser's current value as bytes; empty for null, and for no bytes. */
    public static Optional<ByteString> optionalBytes(String path, JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? Optional.empty()
                : Optional.of(ByteString.copyFrom(bytes(path, Json.text(path, parser))))
                        .filter(some -> !some.isEmpty());
    }

    public static String ofBytes(byte[] bytes) {
        return "0x" + HexFormat.of().formatHex(bytes);
    }

    /** Formats a 32-byte word as a hex number without leading zeros. */
    public static String ofWord(Bytes32 word) {
        return "0x" + new BigInteger(1, word.bytes()).toString(16);
    }

    public static String ofNumber(long number) {
        return "0x" + Long.toHexString(number);
    }

    private static String digits(String path, String text) throws InvalidJsonException {
        boolean hex = text.startsWith("0x");
        for (int i = 2; hex && i < text.length(); i++) {
            hex = HexFormat.isHexDigit(text.charAt(i));
        }
        if (!hex) {
            throw new InvalidJsonException(path + ": '" + PrintableText.of(text) + "' is not 0x and hex digits");
        }
        return text.substring(2);
    }
}
