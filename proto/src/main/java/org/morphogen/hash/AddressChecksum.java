package org.morphogen.hash;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The checksum in the case of an address's letters (EIP-55). */
public final class AddressChecksum {
    /** What to tell a person. It does not offer the fitting case, which would make the typo look right. */
    public static final String MISFIT = "the checksum (EIP-55) does not match; check for a typo";

    private AddressChecksum() {}

    /** Whether 40 hex digits fit their checksum. Digits in one case have none, and always fit. */
    public static boolean fits(String digits) {
        String lower = digits.toLowerCase(Locale.ROOT);
        if (digits.equals(lower) || digits.equals(digits.toUpperCase(Locale.ROOT))) {
            return true;
        }
        String hash = Keccak256.of(lower.getBytes(StandardCharsets.US_ASCII)).hex();
        for (int i = 0; i < digits.length(); i++) {
            char digit = digits.charAt(i);
            if (Character.isLetter(digit) && Character.isUpperCase(digit) != hash.charAt(i) >= '8') {
                return false;
            }
        }
        return true;
    }
}
