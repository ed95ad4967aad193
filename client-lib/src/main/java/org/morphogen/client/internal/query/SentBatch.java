package org.morphogen.client.internal.query;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;

/**
 * A batch of lookups that was sent to every shard of both parties. For each shard, a thread waits for the answer and
 * asks other replicas if needed. Used by one thread, which must {@link #close} it.
 */
final class SentBatch implements AutoCloseable {
    private final RowSum sum;
    private final List<Future<AnswerRows>> waiting = new ArrayList<>();
    private final List<ShardCall> calls;
    private final ExecutorCompletionService<AnswerRows> answers;
    private final Runnable whenClosed;

    /**
     * Starts waiting for the shards' answers.
     *
     * @param calls calls to the shards, whose first requests were already sent
     * @param executor gives each call its own thread, which blocks until the answer is there
     * @param whenClosed called once, when the batch is closed
     */
    SentBatch(
            TableQueryPlan plan, KeyBatch batch, List<ShardCall> calls, ExecutorService executor, Runnable whenClosed) {
        this.sum = new RowSum(plan, batch);
        this.calls = List.copyOf(calls);
        this.answers = new ExecutorCompletionService<>(executor);
        this.whenClosed = whenClosed;
        for (ShardCall call : calls) {
            waiting.add(answers.submit(() -> {
                AnswerRows rows = call.await();
                RowSum.check(call.plan(), batch.wayBytes(), rows);
                return rows;
            }));
        }
    }

    /** Waits for the answers of all shards and returns their XOR. Fails as soon as one shard cannot answer. */
    RowSum await() throws InterruptedException {
        for (int i = 0; i < calls.size(); i++) {
            try {
                sum.add(answers.take().get());
            } catch (ExecutionException e) {
                throw asFailure(e);
            }
        }
        return sum;
    }

    /** Cancels all queries of the batch that are still unanswered. */
    @Override
    public void close() {
        waiting.forEach(thread -> thread.cancel(true));
        // A waiting task normally cancels its query, but not if it was cancelled before it started, so cancel all of
        // them here.
        calls.forEach(ShardCall::cancel);
        whenClosed.run();
    }

    private static MorphogenException asFailure(ExecutionException failed) {
        return failed.getCause() instanceof MorphogenException known
                ? known
                : FailureReason.INTERNAL
                        .because("Waiting for an answer failed unexpectedly.")
                        .causedBy(failed.getCause());
    }
}
