package org.morphogen.coordinator.health.condition;

import com.google.common.collect.Lists;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Predicts when a disk is full. The past is cut into four equal periods, each represented by its most free space, so
 * that temporary files do not count. The smallest loss from one period to the next is the trend, so that a one-time
 * load does not count either. Not thread-safe.
 */
final class DiskTrend {

    private static final int PERIODS = 4;
    /** Short periods notice steady growth within a day. */
    private static final int SHORT_HOURS = 6;
    /** Long ones notice growth that comes once a day. */
    private static final int LONG_HOURS = 24;

    private static final Duration HOUR = Duration.ofHours(1);

    /** The most free bytes of each hour, the newest first. */
    private final List<Long> hours = new ArrayList<>();

    private Instant hourBegan = Instant.EPOCH;
    private long freeBytes;

    void note(long free, Instant now) {
        freeBytes = free;
        if (hours.isEmpty() || Duration.between(hourBegan, now).abs().compareTo(HOUR) >= 0) {
            hourBegan = now;
            hours.addFirst(free);
        } else {
            hours.set(0, Math.max(hours.getFirst(), free));
        }
        if (hours.size() > PERIODS * LONG_HOURS) {
            hours.removeLast();
        }
    }

    /** Whether nothing was noted for a day. */
    boolean isStale(Instant now) {
        return hourBegan.plus(Duration.ofDays(1)).isBefore(now);
    }

    /** Returns the days until the disk is full; infinite if it does not fill, or that is not known yet. */
    double daysLeft() {
        double bytesPerDay = Math.max(bytesPerDay(SHORT_HOURS), bytesPerDay(LONG_HOURS));
        return bytesPerDay > 0 ? freeBytes / bytesPerDay : Double.POSITIVE_INFINITY;
    }

    private double bytesPerDay(int periodHours) {
        if (hours.size() < PERIODS * periodHours) {
            return 0;
        }
        List<List<Long>> periods = Lists.partition(hours, periodHours);
        long loss = IntStream.range(1, PERIODS)
                .mapToLong(older -> Collections.max(periods.get(older)) - Collections.max(periods.get(older - 1)))
                .min()
                .orElseThrow();
        return (double) loss * Duration.ofDays(1).toHours() / periodHours;
    }
}
