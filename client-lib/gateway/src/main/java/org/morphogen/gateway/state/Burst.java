package org.morphogen.gateway.state;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.BlockInfo;

/** A run of waves of one shape at one block. Nothing makes it end before the length that it has reached. Not thread-safe. */
final class Burst {
    private static final NavigableSet<Integer> LENGTHS = new TreeSet<>(List.of(1, 2, 4, 8, 12, 16, 24, 32, 48, 64));
    private static final int MAX_REFUSALS = 3;
    private static final long AFTER_REFUSAL = 250;
    private static final int MAX_MOVES = 2;
    private static final int MAX_IDLE_GAPS = 8;

    private final Shape shape;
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

    /** The shapes that the parties can see. */
    enum Shape {
        SMALL(new WaveShape(8, 8, 0), 1, 2),
        SMALL_NEW(new WaveShape(4, 4, 1), 8, 2),
        LARGE(new WaveShape(16, 32, 0), 1, 6),
        LARGE_NEW(new WaveShape(16, 32, 8), 4, 12);

        @SuppressWarnings("ImmutableEnumChecker") // A record of numbers.
        final WaveShape places;

        private final int leastLength;
        /** Round pauses between two waves: the time in which calls run ahead. */
        private final int gap;

        Shape(WaveShape places, int leastLength, int gap) {
            this.places = places;
            this.leastLength = leastLength;
            this.gap = gap;
        }

        static Shape of(boolean isLarge, boolean hasCode) {
            return isLarge ? (hasCode ? LARGE_NEW : LARGE) : (hasCode ? SMALL_NEW : SMALL);
        }

        boolean hasCode() {
            return places.codes() > 0;
        }
    }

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

    Burst(BlockInfo block, Shape shape, long roundPause) {
        this.block = block;
        this.shape = shape;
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

    boolean serves(ScheduledCall call) {
        return !call.waits || (call.block.equals(block) && (shape.hasCode() || !call.needsCode));
    }

    boolean hasRoom(boolean areMany, boolean areNew) {
        boolean fitsShape =
                (!areMany || shape == Shape.LARGE || shape == Shape.LARGE_NEW) && (!areNew || shape.hasCode());
        boolean fitsLength = Math.max(sent + 1, reserved + wavesFor(areNew)) <= LENGTHS.getLast();
        return faults.isEmpty() && fitsShape && fitsLength;
    }

    /**
     * Takes calls in. Each time adds the waves that they would get alone, so the length does not show how early the calls before
     * them were answered.
     */
    void add(List<ScheduledCall> more, boolean areNew) {
        calls.addAll(more);
        reserved += wavesFor(areNew);
        length = Math.max(length, Objects.requireNonNull(LENGTHS.ceiling(reserved)));
    }

    private int wavesFor(boolean areNew) {
        return areNew ? shape.leastLength : 1;
    }

    void remove(ScheduledCall call) {
        calls.remove(call);
    }

    /** Returns whether another wave follows; grows if something waits. */
    boolean goesOn() {
        if (sent == length && canGrow() && calls.stream().anyMatch(call -> call.waits)) {
            length = Objects.requireNonNull(LENGTHS.higher(length));
            reserved = length;
        }
        return sent < length;
    }

    /** At its end, waits for a further gap if a call still runs and may lack more. */
    boolean lingers() {
        due += gap;
        idleGaps++;
        return canGrow() && !calls.isEmpty() && idleGaps <= MAX_IDLE_GAPS;
    }

    private boolean canGrow() {
        return faults.isEmpty() && length < LENGTHS.getLast();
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
        sent = 0;
        due = now + AFTER_REFUSAL;
        calls.stream().filter(call -> call.namesLatest).forEach(call -> call.block = other);
    }
}
