package org.morphogen.client.internal.query;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.morphogen.client.internal.connection.BusyRetries;
import org.morphogen.client.internal.connection.Hedging;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The request to one shard for one batch of lookups. Asks one replica, and sends the same bytes to the next if that one fails or
 * is late; the first answer counts. Each attempt gets an equal part of the remaining time. When none is left to ask, those that
 * were busy are asked again at the time that they have named. One thread waits; any thread may cancel.
 */
final class ShardCall {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCall.class);

    private final ShardPlan plan;
    private final QueryRequest request;
    private final Hedging.Shape shape;
    private final NodeStreams streams;
    private final Deadline deadline;
    private final long hedgeMillis;
    private final List<Attempt> running = new CopyOnWriteArrayList<>();
    private final BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();
    private final Queue<ShardReplica> unasked;
    private final List<Refusal> refusals = new ArrayList<>();
    /** When the next replica is asked too; empty if it is not. */
    private Optional<Deadline> hedge = Optional.empty();

    private int retries;

    private record Attempt(
            ShardReplica replica,
            CompletableFuture<AnswerRows> answer,
            long sentNanos,
            long shareMillis,
            Deadline until) {}

    private record Refusal(ShardReplica replica, MorphogenException why) {}

    /**
     * Sends the request to the shard's first replica; does not block.
     *
     * @param answerBytes length of the answer's rows
     * @param replicas at least one, in the order in which to ask them
     * @param queuedMillis how long the client's own earlier queries may delay this one. No hedge is sent for that
     */
    ShardCall(
            ShardPlan plan,
            QueryRequest request,
            long answerBytes,
            List<ShardReplica> replicas,
            NodeStreams streams,
            Deadline deadline,
            long queuedMillis) {
        this.plan = plan;
        this.request = request;
        this.shape = new Hedging.Shape(request.getTable(), request.getSerializedSize() + answerBytes);
        this.streams = streams;
        this.deadline = deadline;
        this.hedgeMillis = streams.hedging().begin(shape) + queuedMillis;
        this.unasked = new ArrayDeque<>(replicas);
        askNext();
    }

    ShardPlan plan() {
        return plan;
    }

    /**
     * Waits for the shard's answer, and asks further replicas if needed. Fails with the last replica's failure, or with an
     * earlier one after which the caller may ask for a newer epoch.
     */
    AnswerRows await() throws InterruptedException {
        try {
            while (true) {
                Attempt attempt = ended.poll(nextTimer().timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS);
                if (attempt == null) {
                    runTimers();
                } else if (running.contains(attempt)) {
                    try {
                        return accept(attempt);
                    } catch (MorphogenException e) {
                        goOnWithout(attempt, e);
                    }
                }
            }
        } finally {
            cancel();
        }
    }

    /** Cancels the queries that are on their way. */
    void cancel() {
        running.forEach(attempt -> attempt.answer().cancel(false));
    }

    @Override
    public String toString() {
        return "party " + plan.party() + ", shard " + plan.shard();
    }

    private void askNext() {
        long shareMillis = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)) / unasked.size();
        ShardReplica replica = unasked.remove();
        Attempt attempt = new Attempt(
                replica,
                streams.ask(replica.endpoint(), request),
                System.nanoTime(),
                shareMillis,
                Deadline.after(shareMillis, TimeUnit.MILLISECONDS));
        running.add(attempt);
        var unused = attempt.answer().whenComplete((rows, failure) -> ended.add(attempt));
        // A replica that is not ready, or has just failed, would only use up the allowance.
        hedge = Optional.ofNullable(unasked.peek())
                .filter(next -> next.ready() && !streams.avoided().hasJustFailed(next.endpoint()))
                .map(next -> Deadline.after(hedgeMillis, TimeUnit.MILLISECONDS));
    }

    private Deadline nextTimer() {
        Deadline first = running.stream()
                .map(Attempt::until)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return hedge.map(first::minimum).orElse(first);
    }

    private void runTimers() {
        for (Attempt attempt : running) {
            if (attempt.until().isExpired() && attempt.answer().cancel(false)) {
                streams.avoided().wasSilent(attempt.replica().endpoint());
            }
        }
        if (ended.isEmpty() && hedge.filter(Deadline::isExpired).isPresent()) {
            hedge = Optional.empty();
            if (streams.hedging().tryHedge()) {
                LOG.debug("{}: the answer is late; asking another replica too.", this);
                askNext();
            }
        }
    }

    /** Returns the rows of an attempt that has ended, or fails as it has. */
    private AnswerRows accept(Attempt attempt) {
        AnswerRows rows = switch (attempt.answer().state()) {
            case SUCCESS -> attempt.answer().resultNow();
            case FAILED -> throw known(attempt.answer().exceptionNow());
            case CANCELLED, RUNNING -> {
                if (!attempt.until().isExpired()) {
                    throw new CancellationException();
                }
                throw FailureReason.DEADLINE_PASSED.because(
                        name(attempt) + ": no answer within " + attempt.shareMillis() + " ms.");
            }
        };
        // Rows in other lanes or folds would spoil the sum, and another replica may do better.
        WayKeys asked = request.getWays(0);
        if (rows.getWaysList().stream()
                .anyMatch(way -> way.getLanes() != asked.getLanes() || way.getFolds() != asked.getFolds())) {
            throw FailureReason.UNAVAILABLE.because(name(attempt) + ": answered with the wrong lanes or folds.");
        }
        streams.hedging().answered(shape, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - attempt.sentNanos()));
        streams.avoided().answered(attempt.replica().endpoint());
        running.stream()
                .takeWhile(earlier -> !earlier.equals(attempt))
                .forEach(overtaken ->
                        streams.avoided().wasSilent(overtaken.replica().endpoint()));
        return rows;
    }

    private MorphogenException known(Throwable failed) {
        return failed instanceof MorphogenException known
                ? known
                : FailureReason.INTERNAL
                        .because(this + ": the query failed unexpectedly.")
                        .causedBy(failed);
    }

    private String name(Attempt attempt) {
        return "Party " + plan.party() + ", node " + attempt.replica().endpoint();
    }

    private void goOnWithout(Attempt attempt, MorphogenException why) throws InterruptedException {
        if (!why.reason().isRetryableAtAnotherReplica()) {
            throw why;
        }
        LOG.debug("{}: {} ({}).", this, attempt.replica().endpoint(), why.reason());
        boolean wasNewest = running.getLast().equals(attempt);
        running.remove(attempt);
        refusals.add(new Refusal(attempt.replica(), why));
        streams.avoided().failed(attempt.replica().endpoint());
        if (running.isEmpty() && unasked.isEmpty()) {
            awaitBusyReplicas();
        }
        if ((wasNewest || running.isEmpty()) && !unasked.isEmpty() && !deadline.isExpired()) {
            askNext();
        }
        if (running.isEmpty()) {
            throw failure(why);
        }
    }

    /** Waits until the first of the busy replicas wants to be asked again, if that is before the deadline. */
    private void awaitBusyReplicas() throws InterruptedException {
        Optional<Refusal> soonest = refusals.stream()
                .filter(refusal -> refusal.why().retryAfter().isPresent())
                .min(Comparator.comparing(refusal -> refusal.why().retryAfter().orElseThrow()));
        Optional<Duration> pause = soonest.flatMap(refusal -> BusyRetries.pause(refusal.why(), retries++, deadline));
        if (pause.isPresent()) {
            Thread.sleep(pause.get());
            refusals.remove(soonest.orElseThrow());
            unasked.add(soonest.get().replica());
        }
    }

    /**
     * Returns the failure of the whole call. The client does not retry with a newer epoch by itself. With new DPF keys, a party
     * could tell that two requests look up the same key. With the old ones, both keys of a pair could reach the same process if
     * the cluster view has changed since.
     */
    private MorphogenException failure(MorphogenException last) {
        MorphogenException gone = refusals.stream()
                .map(Refusal::why)
                .filter(why -> why.reason() == FailureReason.EPOCH_OUTSIDE_WINDOW
                        || why.reason() == FailureReason.EPOCH_REPLACED)
                .findFirst()
                .orElse(null);
        if (gone == null) {
            return last;
        }
        if (plan.replicas().stream().noneMatch(ShardReplica::ready)) {
            return FailureReason.UNAVAILABLE
                    .because("Party " + plan.party() + " has no node ready for a part of the state.")
                    .with("party", Integer.toString(plan.party()))
                    .causedBy(gone);
        }
        return gone.reason()
                .because(gone.getMessage() + " Party " + plan.party() + " does not answer epoch "
                        + plan.skeleton().getEpoch()
                        + ", which it listed when the lookup began; try again to use the newest common epoch.")
                .with(gone.facts())
                .causedBy(gone);
    }
}
