package org.morphogen.coordinator.feed.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.transport.http.PrintableText;

/** Reads values of a feed's JSON with {@link Hex}. They are public, so an error begins with the value's path, and may quote it. */
public final class JsonHex {
    private static final String NO_NUMBER = "is not 0x and 1 to 64 hex digits";
    private static final int LONG_BITS = 64;

    private JsonHex() {}

    /** Parses a number: 0x and 1 to 64 digits. */
    public static BigInteger quantity(String path, String text) throws InvalidJsonException {
        return parse(path, text, Hex::number, NO_NUMBER);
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
        return parse(path, text, Hex::word, NO_NUMBER);
    }

    /** Parses a hash: 0x and 64 digits. */
    public static Bytes32 hash(String path, String text) throws InvalidJsonException {
        return parse(path, text, digits -> Bytes32.of(Hex.bytes(digits)), "is not 0x and 64 hex digits");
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
        return parse(path, text, Hex::bytes, "has an odd number of hex digits");
    }

    /** Parses the parser's current value as bytes; empty for null, and for no bytes. */
    public static Optional<ByteString> optionalBytes(String path, JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL
                ? Optional.empty()
                : Optional.of(ByteString.copyFrom(bytes(path, Json.text(path, parser))))
                        .filter(some -> !some.isEmpty());
    }

    /** @param wrongLength what to say if the text is hex, but the parser refuses it */
    private static <T> T parse(String path, String text, Function<String, T> parser, String wrongLength)
            throws InvalidJsonException {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidJsonException(path + ": "
                    + (Hex.isHex(text) ? wrongLength : "'" + PrintableText.of(text) + "' is not 0x and hex digits"));
        }
    }
}
