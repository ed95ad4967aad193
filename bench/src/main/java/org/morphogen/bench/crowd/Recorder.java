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
        beginAction();
    }

    /** Separates the next requests from those before. */
    synchronized void beginAction() {
        actions.add(new Action(new ArrayList<>(), new ArrayList<>()));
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
            boolean beginsWave = waves.isEmpty() || kind.equals(BRANCHES);
            // The time before a wave may be the user's idleness, which a closed loop leaves out.
            Duration pause = beginsWave ? Duration.ZERO : Duration.ofNanos(nanos.getAsLong() - answeredAt);
            if (beginsWave) {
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
