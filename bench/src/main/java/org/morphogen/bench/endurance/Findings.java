package org.morphogen.bench.endurance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Overflow;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.ServedGeneration;

/** Notes each kind of event and fault of a run once, and prints it. Thread-safe. */
final class Findings {
    private final Consumer<String> progress;
    private final Map<String, String> events = new LinkedHashMap<>();
    private final Map<String, String> faults = new LinkedHashMap<>();
    private long block = PreparedChain.FIRST_BLOCK;
    private long rightReads;
    private long firstTerm;

    Findings(Consumer<String> progress) {
        this.progress = progress;
    }

    synchronized void event(String kind, String detail) {
        note(events, kind, detail);
    }

    synchronized void fault(String kind, String detail) {
        note(faults, kind, detail);
    }

    private void note(Map<String, String> into, String kind, String detail) {
        String line = "block " + block + ": " + kind
                + detail.lines().findFirst().map(": "::concat).orElse("");
        if (into.putIfAbsent(kind, line) == null) {
            progress.accept(line);
        }
    }

    synchronized void countRightRead() {
        rightReads++;
    }

    /** Counts a read as right, wrong or failed. */
    void checkRead(String kind, BooleanSupplier isRight) {
        try {
            if (isRight.getAsBoolean()) {
                countRightRead();
            } else {
                fault(kind + " was wrong", "");
            }
        } catch (RuntimeException e) {
            fault(kind + " failed", e.toString());
        }
    }

    synchronized void observe(PartyStatus status) {
        ServedGeneration serving = status.getView().getServing();
        block = serving.getHead().getBlockNumber();
        event("generation " + serving.getGeneration() + " is served", "");
        status.getCondition()
                .getProblemsList()
                .forEach(one -> event(one.getKind().name(), one.getDescription()));
        status.getCondition()
                .getWarningsList()
                .forEach(one -> event(one.getKind().name(), one.getDescription()));
        if (status.hasRenewal()) {
            event(
                    "the renewal at block " + status.getRenewal().getBlock() + " is "
                            + status.getRenewal().getPhase(),
                    "");
        }
        if (hasOverflow(serving.getHead())) {
            fault("a table has overflowed", "");
        }
        firstTerm = firstTerm == 0 ? status.getTerm() : firstTerm;
        if (status.getTerm() != firstTerm) {
            fault("the leader has lost its term", "");
        }
    }

    static boolean hasOverflow(EpochBinding epoch) {
        return !DeltaCodec.read(epoch).overflow().equals(Overflow.EMPTY.digest());
    }

    /** Looks for errors, and for interruptions of a ZooKeeper session that were too short for the status to show. */
    void readLog(Path log) throws IOException {
        try (Stream<String> lines = Files.lines(log)) {
            lines.filter(line -> line.contains(" ERROR ") || line.matches(".*State change: (SUSPENDED|LOST).*"))
                    .forEach(line -> fault("trouble in " + log.getFileName(), line));
        }
    }

    synchronized Outcome outcome(List<Sample> samples, List<Outcome.Restart> restarts) {
        return new Outcome(samples, restarts, rightReads, List.copyOf(events.values()), List.copyOf(faults.values()));
    }
}
