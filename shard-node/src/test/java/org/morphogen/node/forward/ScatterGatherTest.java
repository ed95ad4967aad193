package org.morphogen.node.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.server.fairness.Peer;

class ScatterGatherTest {
    private static final ForwardedAnswer ROWS = ForwardedAnswer.newBuilder()
            .setRows(AnswerRows.getDefaultInstance())
            .build();

    private final AtomicLong nanos = new AtomicLong();
    private final List<ForwardedAnswer> summed = new ArrayList<>();
    private final ForwardCounts counts = new ForwardCounts();

    private static final class FakeHolder implements ShardHolder {
        private final CompletableFuture<ForwardedAnswer> answer = new CompletableFuture<>();
        private final List<ForwardedRequest> asked = new ArrayList<>();
        private boolean silent;

        @Override
        public CompletableFuture<ForwardedAnswer> ask(Peer from, ForwardedRequest request) {
            asked.add(request);
            return answer;
        }

        @Override
        public boolean isSilent() {
            return silent;
        }
    }

    private static FakeHolder answering(ForwardedAnswer answer) {
        FakeHolder holder = new FakeHolder();
        holder.answer.complete(answer);
        return holder;
    }

    private static FakeHolder failing(FailureReason reason) {
        return answering(ShardHolder.failure(reason.because("It fails.")));
    }

    private Subquery subquery(ShardHolder... holders) {
        return new Subquery(
                ForwardedRequest.newBuilder()
                        .setQuery(QueryRequest.getDefaultInstance())
                        .build(),
                List.of(holders),
                summed::add);
    }

    /** Runs with a deadline of ten seconds; {@code meanwhile} runs whenever the thread has waited. */
    private void run(Runnable meanwhile, Subquery... subqueries) {
        Deadline deadline = Deadline.after(10, TimeUnit.SECONDS, new Deadline.Ticker() {
            @Override
            public long nanoTime() {
                return nanos.get();
            }
        });
        new ScatterGather(Peer.LOCAL, Optional.of(deadline), meanwhile, counts).run(List.of(subqueries));
    }

    private FailureReason failureOf(Runnable meanwhile, Subquery... subqueries) {
        return catchThrowableOfType(MorphogenException.class, () -> run(meanwhile, subqueries))
                .reason();
    }

    @Test
    void aHolderThatFallsSilentIsHedgedAndOnlyOneAnswerCounts() {
        FakeHolder hung = new FakeHolder();
        run(() -> hung.silent = true, subquery(hung, answering(ROWS)));
        assertThat(summed).containsExactly(ROWS);
        assertThat(hung.answer).isCancelled();
        assertThat(counts.retried().sum()).isOne();
    }

    @Test
    void aSilentHolderIsAskedLast() {
        FakeHolder hung = new FakeHolder();
        hung.silent = true;
        run(() -> {}, subquery(hung, answering(ROWS)));
        assertThat(hung.asked).isEmpty();
    }

    @Test
    void aSlowHolderIsHedgedAfterItsShareOfTheTime() {
        FakeHolder next = answering(ROWS);
        run(() -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(2)), subquery(new FakeHolder(), next));
        assertThat(next.asked)
                .singleElement()
                .returns(4000, asked -> asked.getQuery().getDeadlineMillis());
    }

    @Test
    void theDeadlineEndsTheWait() {
        FakeHolder hung = new FakeHolder();
        assertThat(failureOf(() -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(10)), subquery(hung)))
                .isEqualTo(FailureReason.DEADLINE_PASSED);
        assertThat(hung.answer).isCancelled();
    }

    @Test
    void eachHolderIsAskedOnceAndAFailureCancelsTheOtherSubqueries() {
        FakeHolder running = new FakeHolder();
        FakeHolder busy = failing(FailureReason.BUSY);
        FakeHolder dead = failing(FailureReason.UNAVAILABLE);
        assertThat(failureOf(() -> {}, subquery(running), subquery(busy, dead))).isEqualTo(FailureReason.BUSY);
        assertThat(List.of(running, busy, dead)).allMatch(holder -> holder.asked.size() == 1);
        assertThat(running.answer).isCancelled();
    }

    @Test
    void aBadQueryGoesToNoFurtherHolder() {
        FakeHolder next = answering(ROWS);
        assertThat(failureOf(() -> {}, subquery(failing(FailureReason.KEY_MALFORMED), next)))
                .isEqualTo(FailureReason.KEY_MALFORMED);
        assertThat(next.asked).isEmpty();
    }
}
