package org.morphogen.gateway;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The data with which a contract has refused a call. Helios only says in words what the data means, so it is encoded again:
 * programs decode it themselves.
 */
final class Refusal {
    private static final String BEGIN = "execution reverted: ";
    private static final String REASON = "revert: ";
    private static final Pattern PANIC = Pattern.compile("panic: .*\\(0x([0-9a-f]{1,8})\\)", Pattern.DOTALL);
    private static final Pattern BYTES = Pattern.compile("(?:[0-9a-f]{2})*");
    /** Begin the data of Solidity's {@code Error(string)} and {@code Panic(uint256)}. */
    private static final int ERROR = 0x08c379a0;

    private static final int PANICKED = 0x4e487b71;
    private static final int WORD = 32;
    private static final int HEX = 16;

    private Refusal() {}

    /** Returns the data if this is how Helios tells of a call that a contract has refused. */
    static Optional<byte[]> data(String text) {
        int begin = text.indexOf(BEGIN);
        return begin < 0 ? Optional.empty() : Optional.of(encode(text.substring(begin + BEGIN.length())));
    }

    private static byte[] encode(String said) {
        Matcher panic = PANIC.matcher(said);
        if (said.startsWith(REASON)) {
            return error(said.substring(REASON.length()).getBytes(StandardCharsets.UTF_8));
        }
        if (panic.matches()) {
            return ByteBuffer.allocate(Integer.BYTES + WORD)
                    .putInt(PANICKED)
                    .putInt(WORD, Integer.parseUnsignedInt(panic.group(1), HEX))
                    .array();
        }
        return BYTES.matcher(said).matches() ? HexFormat.of().parseHex(said) : said.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] error(byte[] reason) {
        int padded = (reason.length + WORD - 1) / WORD * WORD;
        return ByteBuffer.allocate(Integer.BYTES + 2 * WORD + padded)
                .putInt(ERROR)
                .putInt(WORD, WORD)
                .putInt(2 * WORD, reason.length)
                .put(Integer.BYTES + 2 * WORD, reason)
                .array();
    }
}
