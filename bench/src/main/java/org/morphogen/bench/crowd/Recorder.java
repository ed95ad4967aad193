package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.RoundTrip;
import org.morphogen.bench.crowd.Script.Sent;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryRequest;

/** Makes a script of what one wallet sends, in one burst at a time. Thread-safe. */
final class Recorder {
    private static final String BRANCHES = "branches";

    private final LongSupplier nanos;
    private final List<Action> actions = new ArrayList<>();
    private String lastKind = "";
    private long answeredAt;

    Recorder(LongSupplier nanos) {
        this.nanos = nanos;
        beginAt(Duration.ZERO);
    }

    /** Says at which time of the half hour the next requests belong. */
    synchronized void beginAt(Duration at) {
        actions.add(new Action(at, new ArrayList<>(), new ArrayList<>()));
        lastKind = "";
    }

    synchronized void plainRead(int node, PlainRequest request) {
        actions.getLast().plainReads().add(new Sent<>(node, request));
    }

    /** Round trips are told apart by their tables, not by time: a wave asks for branches, then groups, then perhaps code. */
    synchronized void query(int node, QueryRequest request) {
        String kind = request.getTable().substring(request.getTable().indexOf('-') + 1);
        List<Wave> waves = actions.getLast().waves();
        if (!kind.equals(lastKind)) {
            Duration pause = waves.isEmpty() ? Duration.ZERO : Duration.ofNanos(nanos.getAsLong() - answeredAt);
            if (waves.isEmpty() || kind.equals(BRANCHES)) {
                waves.add(new Wave(new ArrayList<>()));
            }
            waves.getLast().roundTrips().add(new RoundTrip(pause, new ArrayList<>()));
            lastKind = kind;
        }
        waves.getLast().roundTrips().getLast().queries().add(new Sent<>(node, request));
    }

    synchronized void answered() {
        answeredAt = nanos.getAsLong();
    }

    /** Call it once the wallet has ended. */
    synchronized Script script() {
        return new Script(actions.stream()
                .filter(action ->
                        !action.waves().isEmpty() || !action.plainReads().isEmpty())
                .toList());
    }
}
