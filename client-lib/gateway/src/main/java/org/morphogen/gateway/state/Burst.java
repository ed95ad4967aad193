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
 * A burst is a series of equally sized waves (padded batches of PIR lookups) at one block. The planned number of waves
 * can grow but never shrinks, so the servers cannot tell when the user's RPC calls were answered. Not thread-safe.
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
     * The ways in which PIR batches have failed so far. After any failure, only the batches already planned are sent:
     * extra ones would tell a malicious server that an RPC call still lacks state.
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

    /** The life-cycle stage of a burst (series of PIR batches). */
    enum Phase {
        /**
         * The next batch of PIR lookups is postponed while RPC calls execute in the EVM to find the slots they need.
         */
        HEAD_START,
        /** Batches of PIR lookups are being sent, with a fixed pause between them. */
        SENDING,
        /** All planned PIR lookups are sent, but an RPC call that is still executing in the EVM may need more. */
        LINGERING,
        /** This series of PIR batches is over; further lookups need a new one. */
        ENDED
    }

    /** The result of sending one wave (batch of PIR lookups). */
    enum Outcome {
        ANSWERED,
        /** A Merkle proof was invalid although the PIR answers passed their checksums. */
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

    /** Returns the unfinished RPC calls whose state this series of PIR batches fetches, oldest first. */
    SequencedSet<ScheduledCall> calls() {
        return calls;
    }

    /** Returns the time at which the next batch of PIR lookups is due, in milliseconds. */
    long due() {
        return due;
    }

    boolean hasWrongSeal() {
        return faults.contains(Outcome.WRONG_SEAL);
    }

    /**
     * Whether a batch of PIR lookups has used up its retries, which fails the RPC calls waiting for it. The remaining
     * planned batches are still sent, once each, as padding.
     */
    boolean hasExhaustedRetries() {
        return faults.contains(Outcome.REFUSED);
    }

    int sent() {
        return sent;
    }

    /**
     * Returns whether an RPC call can stay in this series of PIR batches. A call must leave if it waits for state at
     * another block, or for bytecode that the batches have no room for. Exception: if the batches hold 256 slots each
     * ({@code PORTFOLIO}), a call that lacks bytecode stays to fetch its slots first.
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
     * Adds RPC calls to this series of PIR batches. Reserves extra batches for the new calls even if the planned
     * batches have spare room. The servers thus cannot infer from the batch count how soon earlier calls were answered.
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
     * Decides whether to send another batch of PIR lookups, wait for EVM execution, or end. If RPC calls still lack
     * state after the last planned batch, raises the planned batch count by one step of a fixed scale (1, 2, 4, ...).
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

    /** Returns whether more PIR batches of the current size would suit the RPC calls that still lack state. */
    private boolean hasMatchingDemand() {
        boolean needPortfolioWave = Demand.needPortfolioWave(calls);
        if (shape == Shape.PORTFOLIO) {
            return needPortfolioWave;
        }
        return calls.stream().anyMatch(call -> needPortfolioWave ? call.needsCode : call.isWaiting);
    }

    /**
     * Returns whether the wallet must load the storage roots of well-known contracts, such as popular tokens, before
     * the next PIR batch. The batch's storage proofs are verified against these roots.
     */
    boolean needsStorageRoots() {
        return needsStorageRoots;
    }

    /**
     * Records that the wallet has the storage roots of the well-known contracts, such as popular tokens.
     *
     * @param wasFetched whether the roots had to be downloaded. After a download, the next PIR batch is delayed while
     *     RPC calls re-execute with the downloaded state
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
     * Keeps postponing the next PIR batch while RPC calls execute in the EVM to find the slots they need. This head
     * start ends once no call is executing, or at a time limit.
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
     * Runs after the last planned PIR batch. Ends this series of batches, or postpones the end by {@code gap}
     * milliseconds because an RPC call is still executing in the EVM and may need more state.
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
     * Records the result of a batch of PIR lookups and schedules the next. A batch that a server refused is retried
     * even if it held only dummy lookups, so that a retry does not reveal which batches are real.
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
     * Restarts this series of PIR batches at block {@code other}, because the servers no longer serve the original
     * block. The planned number of batches stays the same.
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
