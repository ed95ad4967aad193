package org.morphogen.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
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
                .containsExactly(List.of("3 after 0", "2 after 20", "1 after 30"), List.of("1 after 0", "1 after 20"));
    }

    @Test
    void alternatingWavesStaySeparate() {
        for (int pair = 0; pair < 2; pair++) {
            ask(40, "account-branches", "account-groups", "code");
            ask(40, "slot-branches", "slot-groups");
        }

        assertThat(recorder.script().waves())
                .extracting(wave -> wave.roundTrips().size() + " " + wave.reads("account-groups"))
                .containsExactly("3 true", "2 false", "3 true", "2 false");
    }

    @Test
    void aTimeWithoutRequestsIsNoAction() {
        recorder.plainRead(0, PlainRequest.getDefaultInstance());
        recorder.beginAction();
        recorder.beginAction();
        ask(0, "account-branches");

        assertThat(recorder.script().actions())
                .extracting(action -> action.waves().size())
                .containsExactly(0, 1);
    }
}
