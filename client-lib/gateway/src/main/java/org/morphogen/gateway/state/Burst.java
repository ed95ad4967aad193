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

/**
 * A sequence of equally sized waves (padded batches of PIR lookups) at one block. The planned number of waves can grow
 * but never shrinks, so the servers cannot tell when the calls were answered. Not thread-safe.
 */
final class Burst {
    private static final int MAX_REFUSALS = 3;
    private static final long RETRY_DELAY_MILLIS = 250;
    private static final int MAX_MOVES = 2;
    private static final int MAX_IDLE_GAPS = 8;
    private static final int MAX_HEAD_START_GAPS = 80;

    private final Shape shape;
    private final int maxLength;
    private final long gap;
    private final SequencedSet<ScheduledCall> calls = new LinkedHashSet<>();
    /**
     * The failures so far. After any failure the burst gets no extra waves of lookups: they would tell a malicious
     * server that a call is still waiting.
     */
    private final Set<Outcome> faults = EnumSet.noneOf(Outcome.class);

    private BlockInfo block;
    private int length;
    private int reserved;
    private int sent;
    private long due;
    private int idleGaps;
    private int consecutiveRefusals;
    private int moves;
    private boolean needsStorageRoots;
    private int headStartGaps;
    private Phase phase = Phase.SENDING;

    /** The stage of a burst of PIR lookups in its life cycle. */
    enum Phase {
        /** The next wave of PIR lookups is postponed while calls execute in the EVM to find the slots they need. */
        HEAD_START,
        /** Waves of PIR lookups are sent at a fixed interval. */
        SENDING,
        /** All planned PIR lookups are sent, but a call that is still executing may need more. */
        LINGERING,
        /** The burst sends no more PIR lookups. */
        ENDED
    }

    /** The result of sending one wave (batch of PIR lookups). */
    enum Outcome {
        ANSWERED,
        /** A Merkle proof was invalid although all seals (row checksums) were correct. */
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
        this.needsStorageRoots = shape == Shape.PORTFOLIO;
        this.gap = shape.gap * roundPause;
    }

    BlockInfo block() {
        return block;
    }

    Phase phase() {
        return phase;
    }

    Shape shape() {
        return shape;
    }

    /** Returns the unfinished RPC calls that this burst of lookups serves, oldest first. */
    SequencedSet<ScheduledCall> calls() {
        return calls;
    }

    /** Returns the time at which the next wave of PIR lookups is due, in milliseconds. */
    long due() {
        return due;
    }

    boolean hasWrongSeal() {
        return faults.contains(Outcome.WRONG_SEAL);
    }

    /**
     * Whether a wave of PIR lookups has used up its retries, which fails the burst's calls. The remaining waves are
     * still sent, without retries.
     */
    boolean hasExhaustedRetries() {
        return faults.contains(Outcome.REFUSED);
    }

    int sent() {
        return sent;
    }

    /**
     * Returns whether a call can stay in this burst: it needs no lookup, or needs one at this block that the burst can
     * make. Portfolio bursts (bulk slot reads) fetch no code, but keep a call that needs code in order to fetch its
     * slots.
     */
    boolean canServe(ScheduledCall call) {
        return !call.isWaiting
                || (call.block.equals(block) && (shape.hasCode() || shape == Shape.PORTFOLIO || !call.needsCode));
    }

    boolean hasRoom(Demand demand) {
        boolean fitsLength = Math.max(sent + 1, reserved + demand.wavesIn(shape)) <= maxLength;
        return faults.isEmpty() && shape.covers(demand.shape()) && fitsLength;
    }

    /**
     * Adds calls to the burst, and reserves as many more waves of lookups as they would get on their own. The burst's
     * length therefore does not reveal how soon earlier calls were answered.
     */
    void add(List<ScheduledCall> more, Demand demand) {
        calls.addAll(more);
        reserved += demand.wavesIn(shape);
        length = Math.max(length, Objects.requireNonNull(shape.lengths().ceiling(reserved)));
    }

    void remove(ScheduledCall call) {
        calls.remove(call);
    }

    /**
     * Decides whether the burst sends another wave of lookups, lingers or ends, and sets the phase accordingly. If all
     * planned waves are sent and calls still wait, the burst first grows to the next allowed length.
     */
    void advance() {
        if (sent == length && canGrow() && hasMatchingDemand()) {
            length = Objects.requireNonNull(shape.lengths().higher(length));
            reserved = length;
        }
        if (sent < length) {
            phase = Phase.SENDING;
        } else {
            lingerOrEnd();
        }
    }

    /** Returns whether calls are waiting for lookups that suit this burst's batch size, and so justify extending it. */
    private boolean hasMatchingDemand() {
        boolean needPortfolioWave = Demand.needPortfolioWave(calls);
        if (shape == Shape.PORTFOLIO) {
            return needPortfolioWave;
        }
        return calls.stream().anyMatch(call -> needPortfolioWave ? call.needsCode : call.isWaiting);
    }

    /**
     * Returns whether the public contracts' storage roots at this block must be loaded before the next wave of PIR
     * lookups.
     */
    boolean needsStorageRoots() {
        return needsStorageRoots;
    }

    /**
     * Records that the public contracts' storage roots were loaded.
     *
     * @param wasFetched whether that took a fetch. If so, the next wave of lookups is delayed while calls re-execute
     *     with the new data
     */
    void recordStorageRoots(boolean wasFetched, long now) {
        needsStorageRoots = false;
        if (wasFetched) {
            phase = Phase.HEAD_START;
            headStartGaps = MAX_HEAD_START_GAPS;
            due = now + gap;
        }
    }

    /**
     * In the head start phase, postpones the next wave of lookups by one interval if a call is still executing in the
     * EVM. Ends that phase once none is, or at the time limit.
     */
    void advanceHeadStart() {
        if (phase != Phase.HEAD_START) {
            return;
        }
        if (headStartGaps > 0 && hasExecutingCall()) {
            headStartGaps--;
            due += gap;
        } else {
            phase = Phase.SENDING;
        }
    }

    /**
     * After the last wave of lookups, waits one more interval if an executing call may need more state; else ends the
     * burst.
     */
    private void lingerOrEnd() {
        due += gap;
        idleGaps++;
        phase = canGrow() && hasExecutingCall() && idleGaps <= MAX_IDLE_GAPS ? Phase.LINGERING : Phase.ENDED;
    }

    private boolean hasExecutingCall() {
        return calls.stream().anyMatch(ScheduledCall::isExecuting);
    }

    private boolean canGrow() {
        return faults.isEmpty() && length < maxLength;
    }

    /**
     * Records the result of a wave of PIR lookups and schedules the next. A refused wave is retried even if it held
     * only dummy lookups, so retries reveal nothing.
     */
    void recordOutcome(Outcome outcome, long now) {
        idleGaps = 0;
        if (outcome == Outcome.REFUSED && !hasExhaustedRetries()) {
            consecutiveRefusals++;
            if (consecutiveRefusals < MAX_REFUSALS) {
                due = now + RETRY_DELAY_MILLIS;
                return;
            }
        }
        if (outcome != Outcome.ANSWERED) {
            faults.add(outcome);
        }
        consecutiveRefusals = 0;
        sent++;
        due = now + gap;
    }

    boolean mayMoveTo(BlockInfo other) {
        return !other.equals(block) && moves < MAX_MOVES;
    }

    /**
     * Restarts the burst at another block, with the same planned length, because the PIR servers no longer serve its
     * block.
     */
    void moveTo(BlockInfo other, long now) {
        moves++;
        block = other;
        needsStorageRoots = shape == Shape.PORTFOLIO;
        sent = 0;
        due = now + RETRY_DELAY_MILLIS;
        calls.stream().filter(call -> call.followsLatest).forEach(call -> call.block = other);
    }
}
