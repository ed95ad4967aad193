package org.morphogen.round;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * What a round is to be. All who start it must have the same plan.
 *
 * @param publishers for whom the round waits; where two publish the same key, the value of the earlier one counts
 * @param valueBytes the most bytes that a value has
 * @param keep how long the parties keep the round
 */
public record RoundPlan(List<String> publishers, int valueBytes, Duration keep) {
    /** Maximum number of publishers. */
    public static final int MAX_PUBLISHERS = 256;
    /** Maximum number of bytes of a value. */
    public static final int MAX_VALUE_BYTES = 4_082;
    /** Maximum number of bytes of a round's or a publisher's name. */
    public static final int MAX_NAME_BYTES = 64;
    /** Maximum number of pairs of all publishers together. */
    public static final int MAX_PAIRS = 1 << 22;
    /** Maximum number of bytes of the table. */
    public static final long MAX_TABLE_BYTES = 1L << 30;
    /** Maximum number of bytes of all records of one publisher. */
    public static final long MAX_PUBLICATION_BYTES = 2 * MAX_TABLE_BYTES;
    /** Bytes of a row that hold no value: its seal and the value's length. */
    public static final int ROW_OVERHEAD_BYTES = 14;

    private static final Duration USUAL = Duration.ofHours(1);
    private static final Duration LONGEST = Duration.ofDays(7);
    private static final int ROW_STEP = 16;

    /** Fails with REQUEST_INVALID if a bound is broken. */
    public RoundPlan {
        publishers = List.copyOf(publishers);
        if (publishers.isEmpty() || publishers.size() > MAX_PUBLISHERS) {
            throw invalid("publishers: a round has 1 to " + MAX_PUBLISHERS + ", not " + publishers.size());
        }
        publishers.forEach(publisher -> requireName("publishers", publisher));
        if (new HashSet<>(publishers).size() < publishers.size()) {
            throw invalid("publishers: a publisher is listed twice");
        }
        if (valueBytes < 0 || valueBytes > MAX_VALUE_BYTES) {
            throw invalid("value bytes: must be 0 to " + MAX_VALUE_BYTES + ", not " + valueBytes);
        }
        if (keep.isNegative() || keep.isZero() || keep.compareTo(LONGEST) > 0) {
            throw invalid("keep: a round is kept for up to " + LONGEST.toDays() + " days");
        }
    }

    /** Returns a plan for values of up to 8 bytes, which is kept for an hour. */
    public static RoundPlan of(String... publishers) {
        return new RoundPlan(List.of(publishers), Long.BYTES, USUAL);
    }

    /** Returns the same plan with {@code bytes} as the maximum length of a value. */
    public RoundPlan valueBytes(int bytes) {
        return new RoundPlan(publishers, bytes, keep);
    }

    /** Returns the same plan for a round that is kept for so long. */
    public RoundPlan keep(Duration time) {
        return new RoundPlan(publishers, valueBytes, time);
    }

    /** Returns the number of bytes of a row: the shortest multiple of 16 in which a value and its seal fit. */
    public int rowBytes() {
        return (valueBytes + ROW_OVERHEAD_BYTES + ROW_STEP - 1) / ROW_STEP * ROW_STEP;
    }

    /** Fails with REQUEST_INVALID unless the text can name a round or a publisher. */
    public static void requireName(String what, String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > MAX_NAME_BYTES || name.chars().anyMatch(Character::isISOControl)) {
            throw invalid(what + ": a name must have 1 to " + MAX_NAME_BYTES + " bytes and no control characters");
        }
    }

    private static MorphogenException invalid(String why) {
        return FailureReason.REQUEST_INVALID.because(why + ".");
    }
}
