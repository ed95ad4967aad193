package org.morphogen.coordinator.building.input;

import java.math.BigInteger;
import java.util.HexFormat;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.AddressChecksum;
import org.morphogen.hash.Bytes32;

/**
 * Parses the fields of an entry from the input, which are text. Every failure is a REQUEST_INVALID whose message begins
 * with the field's name.
 */
final class FieldParser {
    private static final int ADDRESS_BYTES = 20;
    private static final int MAX_DECIMAL_DIGITS = 78;
    private static final int MAX_HEX_DIGITS = 64;
    private static final int LONG_DIGITS = 18;
    private static final int WORD_DIGITS = 2 * Bytes32.LENGTH;

    private FieldParser() {}

    /** Parses a number: decimal digits, or 0x and hex digits. */
    static BigInteger number(EntryFields fields, Column column) {
        String text = required(fields, column);
        if (isPrefixed(text)) {
            return new BigInteger(hexDigits(column, text, 1, MAX_HEX_DIGITS), 16);
        }
        if (text.length() > MAX_DECIMAL_DIGITS || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw invalid(
                    column,
                    "is neither a decimal number nor 0x and hex digits"
                            + (column == Column.BALANCE ? "; write out the full amount in wei" : ""));
        }
        return text.length() <= LONG_DIGITS ? BigInteger.valueOf(Long.parseLong(text)) : new BigInteger(text);
    }

    /** Parses an address: 40 hex digits, with or without 0x. */
    static byte[] address(EntryFields fields) {
        String text = required(fields, Column.ADDRESS);
        String digits = isPrefixed(text) ? text.substring(2) : text;
        if (digits.length() != 2 * ADDRESS_BYTES || !isHex(digits)) {
            throw invalid(Column.ADDRESS, "is not 40 hex digits, with or without 0x");
        }
        return HexFormat.of().parseHex(digits);
    }

    /** Parses an address that must fit its checksum if it has mixed case. */
    static byte[] checkedAddress(EntryFields fields) {
        byte[] address = address(fields);
        String text = fields.text(Column.ADDRESS);
        if (!AddressChecksum.fits(isPrefixed(text) ? text.substring(2) : text)) {
            throw invalid(Column.ADDRESS, AddressChecksum.MISFIT);
        }
        return address;
    }

    /** Parses a hash: 64 hex digits, with or without 0x. */
    static Bytes32 hash(EntryFields fields, Column column) {
        String text = required(fields, column);
        String digits = isPrefixed(text) ? text.substring(2) : text;
        if (digits.length() != WORD_DIGITS || !isHex(digits)) {
            throw invalid(column, "is not 64 hex digits, with or without 0x");
        }
        return Bytes32.parse(digits);
    }

    /** Parses a storage word of a genesis file: up to 64 hex digits, with or without 0x. */
    static Bytes32 word(EntryFields fields, Column column) {
        String text = fields.text(column);
        String digits = isPrefixed(text) ? text.substring(2) : text;
        if (digits.length() > WORD_DIGITS || !isHex(digits)) {
            throw invalid(column, "must be at most 64 hex digits");
        }
        return Bytes32.parse("0".repeat(WORD_DIGITS - digits.length()) + digits);
    }

    /** Parses plain bytes: an even number of hex digits, possibly none, with or without 0x. */
    static byte[] bytes(EntryFields fields, Column column) {
        if (!fields.has(column)) {
            throw invalid(column, "is missing");
        }
        String text = fields.text(column);
        String digits = isPrefixed(text) ? text.substring(2) : text;
        if (digits.length() % 2 != 0 || !isHex(digits)) {
            throw invalid(column, "is not an even number of hex digits");
        }
        return HexFormat.of().parseHex(digits);
    }

    static MorphogenException invalid(Column column, String what) {
        return invalid(column.text(), what);
    }

    static MorphogenException invalid(String field, String what) {
        return FailureReason.REQUEST_INVALID.because(field + ": " + what);
    }

    private static String required(EntryFields fields, Column column) {
        if (!fields.has(column)) {
            throw invalid(column, "is missing");
        }
        if (fields.text(column).isEmpty()) {
            throw invalid(column, "is empty");
        }
        return fields.text(column);
    }

    private static String hexDigits(Column column, String prefixed, int min, int max) {
        String digits = prefixed.substring(2);
        if (digits.length() < min || digits.length() > max || !isHex(digits)) {
            throw invalid(column, "is not 0x and " + min + " to " + max + " hex digits");
        }
        return digits;
    }

    private static boolean isPrefixed(String text) {
        return text.startsWith("0x") || text.startsWith("0X");
    }

    private static boolean isHex(String digits) {
        return digits.chars().allMatch(HexFormat::isHexDigit);
    }
}
