package org.morphogen.deploy.launch;

import java.util.HexFormat;
import java.util.function.Supplier;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BytesKey;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.client.round.PlainKey;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.Account32;
import org.morphogen.row.RowSchema;
import org.morphogen.runtime.text.TextReader;

/**
 * A key as a user gave it. Secret: a failure names its place, never the key.
 *
 * @param place such as "line 3"
 */
record TypedKey(String place, String text) {
    Address address() {
        return parsed(() -> Address.parseStrict(text));
    }

    /** Returns an address or hex bytes, as the table's schema has it. */
    LookupKey in(RowSchema schema) {
        if (schema instanceof Account32) {
            return address();
        }
        try {
            return BytesKey.of(HexFormat.of().parseHex(text.replaceFirst("^0[xX]", "")));
        } catch (IllegalArgumentException e) {
            throw invalid("A key must be an even number of hex digits.");
        }
    }

    PlainKey plain() {
        if (TextReader.isGarbled(text)) {
            throw invalid("is not UTF-8. Save a file as UTF-8; for arguments, set LC_ALL=C.UTF-8.");
        }
        return parsed(() -> PlainKey.of(text));
    }

    private <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (MorphogenException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private MorphogenException invalid(String why) {
        return FailureReason.REQUEST_INVALID.because(place + ": " + why);
    }

    @Override
    public String toString() {
        return "TypedKey[" + place + "]";
    }
}
