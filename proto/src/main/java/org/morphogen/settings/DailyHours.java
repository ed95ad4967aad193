package org.morphogen.settings;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;

/**
 * A time of each day in UTC, written in settings as {@code 01:00-05:00}; it may go on over midnight.
 *
 * @param from the first minute
 * @param to the minute after the last
 */
public record DailyHours(LocalTime from, LocalTime to) {
    public DailyHours {
        if (from.equals(to)) {
            throw new IllegalArgumentException(
                    "the start and end times must differ; omit the setting to allow the whole day");
        }
    }

    /** Parses hours such as {@code 01:00-05:00}; fails with IllegalArgumentException and an example. */
    public static DailyHours parse(String text) {
        String[] ends = text.strip().split("-", -1);
        try {
            if (ends.length == 2) {
                return new DailyHours(LocalTime.parse(ends[0].strip()), LocalTime.parse(ends[1].strip()));
            }
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(wrong(text), e);
        }
        throw new IllegalArgumentException(wrong(text));
    }

    private static String wrong(String text) {
        return "'" + text + "' is not a time range such as 01:00-05:00";
    }

    /** Returns whether a moment lies in these hours. */
    public boolean include(Instant moment) {
        LocalTime time = LocalTime.ofInstant(moment, ZoneOffset.UTC);
        boolean begun = !time.isBefore(from);
        boolean over = !time.isBefore(to);
        return from.isBefore(to) ? begun && !over : begun || !over;
    }

    @Override
    public String toString() {
        return from + "-" + to;
    }
}
