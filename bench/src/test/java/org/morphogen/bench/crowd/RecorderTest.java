package org.morphogen.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryRequest;

class RecorderTest {
    private long millis;
    private final Recorder recorder = new Recorder(() -> millis * 1_000_000);

    /** Each query is answered before the next one leaves. */
    private void ask(int pauseMillis, String... tables) {
        millis += pauseMillis;
        for (String table : tables) {
            recorder.query(0, QueryRequest.newBuilder().setTable(table).build());
            millis += 100;
            recorder.answered();
        }
    }

    private static List<String> roundTrips(Wave wave) {
        return wave.roundTrips().stream()
                .map(trip -> trip.queries().size() + " after " + trip.pause().toMillis())
                .toList();
    }

    @Test
    void tablesDivideQueriesIntoWavesAndRoundTrips() {
        ask(500, "account-branches", "slot-branches", "slot-branches");
        ask(20, "slot-groups", "account-groups");
        ask(30, "code");
        ask(40, "slot-branches");
        ask(20, "slot-groups");

        assertThat(recorder.script().actions().getFirst().waves())
                .extracting(RecorderTest::roundTrips)
                .containsExactly(List.of("3 after 0", "2 after 20", "1 after 30"), List.of("1 after 40", "1 after 20"));
    }

    @Test
    void aTimeWithoutRequestsIsNoAction() {
        recorder.plainRead(0, PlainRequest.getDefaultInstance());
        recorder.beginAt(Duration.ofMinutes(1));
        recorder.beginAt(Duration.ofMinutes(2));
        ask(0, "account-branches");

        assertThat(recorder.script().actions())
                .extracting(Action::at)
                .containsExactly(Duration.ZERO, Duration.ofMinutes(2));
    }
}
