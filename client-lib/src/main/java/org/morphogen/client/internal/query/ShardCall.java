package org.morphogen.client.internal.query;

import io.grpc.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The request to one shard for one batch of lookups. Asks one replica and, if that fails or stays silent, sends the
 * same bytes to the next. Each attempt gets an equal part of the remaining time. One thread waits; any thread may
 * cancel.
 */
final class ShardCall {
    private static final Logger LOG = LoggerFactory.getLogger(ShardCall.class);

    private final ShardPlan plan;
    private final QueryRequest request;
    private final List<ShardReplica> replicas;
    private final NodeStreams streams;
    private final Deadline deadline;
    private volatile CompletableFuture<AnswerRows> answer;
    private int attempt;

    private ShardCall(
            ShardPlan plan, QueryRequest request, List<ShardReplica> replicas, NodeStreams streams, Deadline deadline) {
        this.plan = plan;
        this.request = request;
        this.replicas = List.copyOf(replicas);
        this.streams = streams;
        this.deadline = deadline;
        this.answer = streams.ask(replicas.getFirst().endpoint(), request);
    }

    /**
     * Sends the request to the shard's first replica; does not block.
     *
     * @param replicas at least one, in the order in which to ask them
     */
    static ShardCall send(
            ShardPlan plan, QueryRequest request, List<ShardReplica> replicas, NodeStreams streams, Deadline deadline) {
        return new ShardCall(plan, request, replicas, streams, deadline);
    }

    ShardPlan plan() {
        return plan;
    }

    /**
     * Waits for the shard's answer, and asks further replicas if needed. Fails with the last replica's failure, or with an
     * earlier one after which the caller may ask for a newer epoch.
     */
    AnswerRows await() throws InterruptedException {
        Optional<MorphogenException> epochGone = Optional.empty();
        while (true) {
            try {
                return withItsLanes(awaitAttempt());
            } catch (MorphogenException e) {
                ShardReplica replica = replicas.get(attempt);
                if (!e.reason().isRetryableAtAnotherReplica()) {
                    throw e;
                }
                streams.noteFailure(replica.endpoint());
                epochGone = epochGone.or(() -> Optional.of(e).filter(ShardCall::isOfEpoch));
                if (attempt + 1 == replicas.size() || deadline.isExpired()) {
                    throw epochGone.map(this::explained).orElse(e);
                }
                LOG.debug("{}: {} ({}); asking another replica.", this, replica.endpoint(), e.reason());
                attempt++;
                answer = streams.ask(replicas.get(attempt).endpoint(), request);
            }
        }
    }

    /** A node of an earlier release scans as if there were no lanes. */
    private AnswerRows withItsLanes(AnswerRows rows) {
        if (rows.getWaysList().stream()
                .anyMatch(way -> way.getLanes() != request.getWays(0).getLanes())) {
            throw FailureReason.UNAVAILABLE.because("Party " + plan.party() + ", node "
                    + replicas.get(attempt).endpoint() + ": answers with other lanes than it was asked for.");
        }
        return rows;
    }

    /** Cancels the query to the shard; {@link #await} then fails. */
    void cancel() {
        answer.cancel(false);
    }

    @Override
    public String toString() {
        return "party " + plan.party() + ", shard " + plan.shard();
    }

    private AnswerRows awaitAttempt() throws InterruptedException {
        long remainingMillis = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS));
        long shareMillis = remainingMillis / (replicas.size() - attempt);
        try {
            return answer.get(shareMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            cancel();
            throw FailureReason.DEADLINE_PASSED.because("Party " + plan.party() + ", node "
                    + replicas.get(attempt).endpoint() + ": no answer within " + shareMillis + " ms.");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MorphogenException known) {
                throw known;
            }
            throw FailureReason.INTERNAL
                    .because(this + ": the query broke off.")
                    .causedBy(e.getCause());
        } catch (InterruptedException e) {
            cancel();
            throw e;
        }
    }

    /**
     * Adds an explanation to the failure that the party no longer answers the requested epoch. The client does not retry
     * with a newer epoch by itself. With new DPF keys, a party could tell that two requests look up the same key. With
     * the old ones, both keys of a pair could reach the same process if the cluster view has changed since.
     */
    private MorphogenException explained(MorphogenException failed) {
        return failed.reason()
                .because(failed.getMessage() + " Party " + plan.party() + " does not answer epoch "
                        + plan.skeleton().getEpoch()
                        + ", which it listed when the lookup began; ask again to use the newest common epoch.")
                .with(failed.facts())
                .causedBy(failed);
    }

    private static boolean isOfEpoch(MorphogenException failed) {
        return failed.reason() == FailureReason.EPOCH_OUTSIDE_WINDOW || failed.reason() == FailureReason.EPOCH_REPLACED;
    }
}
