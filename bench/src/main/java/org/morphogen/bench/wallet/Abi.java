package org.morphogen.bench.wallet;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** The few parts of the contract ABI that the wallet's calls need, in hex without a prefix. */
final class Abi {
    static final int WORD_DIGITS = 2 * Bytes32.LENGTH;
    private static final int SELECTOR_DIGITS = 8;

    private Abi() {}

    static String selector(String signature) {
        return Keccak256.of(signature.getBytes(StandardCharsets.US_ASCII)).hex().substring(0, SELECTOR_DIGITS);
    }

    static String word(long number) {
        return "%064x".formatted(number);
    }

    static String word(AccountAddress address) {
        String digits = HexFormat.of().formatHex(address.bytes());
        return "0".repeat(WORD_DIGITS - digits.length()) + digits;
    }

    static String bytes(String digits) {
        return word(digits.length() / 2) + digits + "0".repeat(Math.floorMod(-digits.length(), WORD_DIGITS));
    }

    static String string(String text) {
        return bytes(HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Encodes an array of values of one word each. */
    static String array(List<String> words) {
        return word(words.size()) + String.join("", words);
    }

    /** Encodes an array of dynamic values. */
    static String dynamicArray(List<String> values) {
        return word(values.size()) + tuple(List.of(), values);
    }

    /** Encodes a tuple that has values of one word each, and then dynamic ones. */
    static String tuple(List<String> words, List<String> dynamic) {
        StringBuilder head = new StringBuilder(String.join("", words));
        long offset = (long) Bytes32.LENGTH * (words.size() + dynamic.size());
        for (String value : dynamic) {
            head.append(word(offset));
            offset += value.length() / 2;
        }
        return head + String.join("", dynamic);
    }

    /** Encodes arguments or results that are all dynamic. */
    static String dynamic(String... values) {
        return tuple(List.of(), List.of(values));
    }
}
