package org.morphogen.gateway.state;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.BlockInfo;

/** A run of waves of one shape at one block. Nothing makes it end before the length that it has reached. Not thread-safe. */
final class Burst {
    private static final int MAX_REFUSALS = 3;
    private static final long AFTER_REFUSAL = 250;
    private static final int MAX_MOVES = 2;
    private static final int MAX_IDLE_GAPS = 8;
    private static final int MAX_HEAD_START_GAPS = 80;

    private final Shape shape;
    private final int maxLength;
    private final long gap;
    private final SequencedSet<ScheduledCall> calls = new LinkedHashSet<>();
    /** What has gone wrong so far. After any fault the burst does not grow: that would tell a liar whether a call still waits. */
    private final Set<Outcome> faults = EnumSet.noneOf(Outcome.class);

    private BlockInfo block;
    private int length;
    private int reserved;
    private int sent;
    private long due;
    private int idleGaps;
    private int refusalsInARow;
    private int moves;
    private boolean lacksList;
    private int headStartGaps;

    /** What came of a wave. */
    enum Outcome {
        ANSWERED,
        /** A proof has failed under right seals. */
        UNPROVEN,
        WRONG_SEAL,
        REFUSED;

        static Outcome of(ProvenWave wave) {
            if (!wave.intact()) {
                return WRONG_SEAL;
            }
            boolean isUnproven =
                    wave.failures().values().stream().anyMatch(why -> why.reason() == FailureReason.PROOF_INVALID);
            return isUnproven ? UNPROVEN : ANSWERED;
        }
    }

    Burst(BlockInfo block, Shape shape, int maxLength, long roundPause) {
        this.block = block;
        this.shape = shape;
        this.maxLength = Math.min(maxLength, shape.lengths().last());
        this.lacksList = shape == Shape.PORTFOLIO;
        this.gap = shape.gap * roundPause;
    }

    BlockInfo block() {
        return block;
    }

    Shape shape() {
        return shape;
    }

    /** Returns its open calls, oldest first. */
    SequencedSet<ScheduledCall> calls() {
        return calls;
    }

    /** Returns when the next wave leaves. */
    long due() {
        return due;
    }

    boolean isDamaged() {
        return faults.contains(Outcome.WRONG_SEAL);
    }

    /** Whether the parties have refused a wave so often that its calls fail. The remaining waves are tried once each. */
    boolean hasGivenUp() {
        return faults.contains(Outcome.REFUSED);
    }

    int sent() {
        return sent;
    }

    /** A portfolio that also lacks code stays for its slots. */
    boolean serves(ScheduledCall call) {
        return !call.waits
                || (call.block.equals(block) && (shape.hasCode() || shape == Shape.PORTFOLIO || !call.needsCode));
    }

    boolean hasRoom(Demand demand) {
        boolean fitsLength = Math.max(sent + 1, reserved + demand.wavesIn(shape)) <= maxLength;
        return faults.isEmpty() && shape.covers(demand.shape()) && fitsLength;
    }

    /**
     * Takes calls in. Each time adds the waves that they would get alone, so the length does not show how early the calls before
     * them were answered.
     */
    void add(List<ScheduledCall> more, Demand demand) {
        calls.addAll(more);
        reserved += demand.wavesIn(shape);
        length = Math.max(length, Objects.requireNonNull(shape.lengths().ceiling(reserved)));
    }

    void remove(ScheduledCall call) {
        calls.remove(call);
    }

    /** Returns whether another wave follows; grows if something waits. */
    boolean goesOn() {
        if (sent == length && canGrow() && isWanted()) {
            length = Objects.requireNonNull(shape.lengths().higher(length));
            reserved = length;
        }
        return sent < length;
    }

    /** Returns whether calls wait for what this shape reads best. */
    private boolean isWanted() {
        boolean needPortfolioWave = Demand.needPortfolioWave(calls);
        if (shape == Shape.PORTFOLIO) {
            return needPortfolioWave;
        }
        return calls.stream().anyMatch(call -> needPortfolioWave ? call.needsCode : call.waits);
    }

    /** Returns whether the public contracts' storage roots at its block must be made sure of before the next wave. */
    boolean lacksList() {
        return lacksList;
    }

    /** @param wasRead whether anything had to be read, with which its calls now run again */
    void gotList(boolean wasRead, long now) {
        lacksList = false;
        if (wasRead) {
            headStartGaps = MAX_HEAD_START_GAPS;
            due = now + gap;
        }
    }

    /** After the list was read, waits for a further gap if a call still runs. */
    boolean givesHeadStart() {
        headStartGaps = calls.stream().anyMatch(ScheduledCall::runs) ? headStartGaps : 0;
        if (headStartGaps == 0) {
            return false;
        }
        headStartGaps--;
        due += gap;
        return true;
    }

    /** At its end, waits for a further gap if a call still runs and may lack more. */
    boolean lingers() {
        due += gap;
        idleGaps++;
        return canGrow() && calls.stream().anyMatch(ScheduledCall::runs) && idleGaps <= MAX_IDLE_GAPS;
    }

    private boolean canGrow() {
        return faults.isEmpty() && length < maxLength;
    }

    /** Notes what came of a wave. One that was refused is repeated, whatever it had in it. */
    void returned(Outcome outcome, long now) {
        idleGaps = 0;
        if (outcome == Outcome.REFUSED && !hasGivenUp()) {
            refusalsInARow++;
            if (refusalsInARow < MAX_REFUSALS) {
                due = now + AFTER_REFUSAL;
                return;
            }
        }
        if (outcome != Outcome.ANSWERED) {
            faults.add(outcome);
        }
        refusalsInARow = 0;
        sent++;
        due = now + gap;
    }

    boolean mayMoveTo(BlockInfo other) {
        return !other.equals(block) && moves < MAX_MOVES;
    }

    /** Begins anew at another block, with the length that it has reached, because the parties have left its own. */
    void moveTo(BlockInfo other, long now) {
        moves++;
        block = other;
        lacksList = shape == Shape.PORTFOLIO;
        sent = 0;
        due = now + AFTER_REFUSAL;
        calls.stream().filter(call -> call.namesLatest).forEach(call -> call.block = other);
    }
}
