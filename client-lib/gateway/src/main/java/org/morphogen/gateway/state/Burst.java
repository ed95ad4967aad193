package org.morphogen.gateway.state;

import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
    private Optional<FollowUp> followUp = Optional.empty();
    private long paddingSince;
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

    Burst(BlockInfo block, Shape shape, int maxLength, long roundPause, long now) {
        this.paddingSince = now;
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

    /**
     * The time at which this series of PIR batches began, or last grew after sending all that were planned. An RPC call
     * opened since then may be the wallet's reaction to an answer, whose time the padding is still hiding.
     */
    long paddingSince() {
        return paddingSince;
    }

    /** Returns the size of the next batch of PIR lookups. */
    Shape nextShape() {
        return isFollowUpDue() ? Shape.SMALL : shape;
    }

    /** Returns the RPC calls whose state the next batch of PIR lookups may fetch, oldest first. */
    List<ScheduledCall> nextCalls() {
        List<ScheduledCall> postponed =
                followUp.map(planned -> planned.postponed(calls)).orElse(List.of());
        return calls.stream().filter(call -> !postponed.contains(call)).toList();
    }

    private boolean isFollowUpDue() {
        return followUp.isPresent() && followUp.get().isDue;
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
        // A large request waits for the follow-up. In spare places it would get further the sooner it came, and so need
        // fewer waves of its own.
        if (followUp.isPresent() && (demand.hasFollowUp() || !demand.shape().isSmall())) {
            return false;
        }
        int taken = followUp.map(planned -> length + planned.deferredWaves).orElse(reserved);
        boolean fitsLength = Math.max(sent + 1, taken + demand.wavesIn(shape)) <= maxLength;
        return faults.isEmpty() && shape.covers(demand.shape()) && fitsLength;
    }

    /**
     * Adds RPC calls to this series of PIR batches. Reserves extra batches for the new calls even if the planned
     * batches have spare room. The servers thus cannot infer from the batch count how soon earlier calls were answered.
     */
    void add(List<ScheduledCall> more, Demand demand) {
        calls.addAll(more);
        if (followUp.isPresent()) {
            followUp.get().deferredWaves += demand.wavesIn(shape);
        } else {
            reserve(demand.wavesIn(shape));
            followUp = demand.hasFollowUp() ? Optional.of(new FollowUp(more)) : Optional.empty();
        }
    }

    private void reserve(int waves) {
        reserved = Math.min(reserved + waves, maxLength);
        length = Math.max(length, Objects.requireNonNull(shape.lengths().ceiling(reserved)));
    }

    void remove(ScheduledCall call) {
        calls.remove(call);
    }

    /**
     * Decides whether to send another batch of PIR lookups, wait for EVM execution, or end. If RPC calls still lack
     * state after the last planned batch, raises the planned batch count by one step of a fixed scale (1, 2, 4, ...).
     */
    void advance(long now) {
        if (sent == length
                && (isFollowUpDue() || followUp.filter(FollowUp::suffices).isPresent())) {
            lingerOrFollowUp(followUp.orElseThrow());
            return;
        }
        if (sent == length && canGrow() && hasMatchingDemand()) {
            length = Objects.requireNonNull(shape.lengths().higher(length));
            reserved = length;
            paddingSince = now;
        } else if (sent == length) {
            // The RPC calls go on in another burst, and get their follow-up there.
            followUp.ifPresent(this::endFollowUp);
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

    /** Makes the follow-up wave due once its RPC calls have run again in the EVM, or at a time limit. */
    private void lingerOrFollowUp(FollowUp planned) {
        planned.isDue = planned.isDue || !planned.hasExecutingCall() || idleGaps >= MAX_HEAD_START_GAPS;
        phase = planned.isDue ? Phase.SENDING : Phase.LINGERING;
        if (!planned.isDue) {
            due += gap;
            idleGaps++;
        }
    }

    private void endFollowUp(FollowUp ended) {
        followUp = Optional.empty();
        reserved = length;
        reserve(ended.deferredWaves);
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
        if (isFollowUpDue()) {
            endFollowUp(followUp.orElseThrow());
        } else {
            sent++;
        }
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
        calls.forEach(call -> call.rounds = 0);
        followUp.ifPresent(planned -> planned.isDue = false);
        due = now + RETRY_DELAY_MILLIS;
        calls.stream().filter(call -> call.followsLatest).forEach(call -> call.block = other);
    }
}
