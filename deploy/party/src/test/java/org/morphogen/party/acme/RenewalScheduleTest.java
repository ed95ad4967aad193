package org.morphogen.party.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalScheduleTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private static RenewalSchedule schedule(Duration lifetime, Instant obtained) throws Exception {
        return new RenewalSchedule(SelfSigned.make("127.0.0.1", START, lifetime).certificate(), obtained);
    }

    private static Instant day(int number) {
        return START.plus(Duration.ofDays(number));
    }

    @ParameterizedTest
    @CsvSource({"P90D,P60D", "P45D,P30D", "P6D,P3D", "PT1M,PT30S"})
    void renewsByTheShareOfTheLifetimeAndRetriesOftenBeforeTheEnd(Duration lifetime, Duration due) throws Exception {
        RenewalSchedule schedule = schedule(lifetime, START);
        Instant now = START.plus(due);
        assertThat(schedule.isDue(now.minusSeconds(1))).isFalse();
        for (int attempt = 0; attempt < 12; attempt++) {
            assertThat(schedule.isDue(now)).isTrue();
            schedule.failed(now);
            assertThat(schedule.isDue(now)).isFalse();
            now = now.plus(schedule.maxPause());
        }
        assertThat(now).isBefore(schedule.end());
    }

    @ParameterizedTest
    @CsvSource({"10,11,11", "70,71,71", "100,101,75", "20,10,60", "-2,-1,2"})
    void followsAWindowAsFarAsItIsSafe(int start, int end, int firstDueDay) throws Exception {
        RenewalSchedule schedule = schedule(Duration.ofDays(90), START);
        schedule.suggest(Optional.of(new RenewalSchedule.Window(day(start), day(end), Optional.empty())), START);
        schedule.suggest(Optional.empty(), START);
        assertThat(schedule.isDue(day(firstDueDay - 1))).isFalse();
        assertThat(schedule.isDue(day(firstDueDay))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"PT0S,PT1M", "PT2H,PT2H", "P7D,P1D"})
    void asksForTheWindowAgainWhenTold(Duration retryAfter, Duration pause) throws Exception {
        RenewalSchedule schedule = schedule(Duration.ofDays(90), START);
        schedule.suggest(Optional.of(new RenewalSchedule.Window(day(1), day(2), Optional.of(retryAfter))), START);
        assertThat(schedule.wantsWindow(START.plus(pause).minusSeconds(1))).isFalse();
        assertThat(schedule.wantsWindow(START.plus(pause))).isTrue();
    }

    @Test
    void aClockThatWasYearsAheadDelaysNothing() throws Exception {
        assertThat(schedule(Duration.ofDays(90), day(1000)).isDue(day(60))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1,5", "24,12"})
    void aRestartEverySecondPlacesFewOrders(int hours, int expected) {
        OrderHistory history = OrderHistory.NONE;
        for (int second = 0; second < hours * 3600; second++) {
            Instant now = START.plusSeconds(second);
            if (!history.pause().covers(now)) {
                history = history.ordering(now, OrderHistory.MAX_PAUSE).failed("", now, Duration.ZERO);
            }
        }
        assertThat(history.orders()).isEqualTo(expected);
    }
}
