package org.morphogen.node.forward;

import io.grpc.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.server.fairness.Peer;

/**
 * Gets an answer for every subquery of one request, or fails. Each holder is asked for a subquery at most once, so that a client's
 * retries cannot multiply. A subquery goes to its next holder if those before have failed, are silent, or have used up their
 * share of the time. A holder that is merely busy answers pings, so load causes no hedges. Used once, by one thread.
 */
public final class ScatterGather {
    private static final long POLL_MILLIS = 100;

    /** Failures that tell a client more than the others do, the most useful first. */
    private static final List<FailureReason> PREFERRED =
            List.of(FailureReason.BUSY, FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW);

    private final Peer from;
    private final Optional<Deadline> deadline;
    private final Runnable requireWanted;
    private final ForwardCounts counts;
    private final BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();
    private final Set<Call> open = new LinkedHashSet<>();

    private record Attempt(Call call, ShardHolder holder, CompletableFuture<ForwardedAnswer> answer) {}

    /** @param requireWanted fails once nobody waits for the answer any more */
    public ScatterGather(Peer from, Optional<Deadline> deadline, Runnable requireWanted, ForwardCounts counts) {
        this.from = from;
        this.deadline = deadline;
        this.requireWanted = requireWanted;
        this.counts = counts;
    }

    /** Returns once each subquery's sum has had its answer. Otherwise fails with the reason of a subquery that has none. */
    public void run(List<Subquery> subqueries) {
        try {
            subqueries.stream().map(Call::new).forEach(open::add);
            open.forEach(Call::askNext);
            while (!open.isEmpty()) {
                Attempt attempt = ended.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
                requireWanted.run();
                if (attempt != null && open.contains(attempt.call())) {
                    attempt.call().take(attempt);
                }
                if (!open.isEmpty() && deadline.filter(Deadline::isExpired).isPresent()) {
                    throw FailureReason.DEADLINE_PASSED.because(
                            "The deadline passed before all subqueries were answered.");
                }
                open.forEach(Call::hedgeIfLate);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("This node is stopping.");
        } finally {
            open.forEach(Call::cancel);
        }
    }

    private final class Call {
        private final Subquery subquery;
        private final Queue<ShardHolder> unasked = new ArrayDeque<>();
        private final List<Attempt> running = new ArrayList<>();
        private final List<MorphogenException> failures = new ArrayList<>();
        private Optional<Deadline> endOfShare = Optional.empty();

        Call(Subquery subquery) {
            this.subquery = subquery;
            Map<Boolean, List<ShardHolder>> bySilence =
                    subquery.holders().stream().collect(Collectors.partitioningBy(ShardHolder::isSilent));
            unasked.addAll(bySilence.getOrDefault(false, List.of()));
            unasked.addAll(bySilence.getOrDefault(true, List.of()));
        }

        void askNext() {
            if (unasked.size() < subquery.holders().size()) {
                counts.retried().increment();
            }
            endOfShare = deadline.map(end -> end.offset(
                    -end.timeRemaining(TimeUnit.MILLISECONDS) * (unasked.size() - 1) / unasked.size(),
                    TimeUnit.MILLISECONDS));
            ShardHolder holder = unasked.remove();
            Attempt attempt = new Attempt(this, holder, holder.ask(from, withTimeLeft(subquery.request())));
            running.add(attempt);
            var _ = attempt.answer().thenRun(() -> ended.add(attempt));
        }

        void hedgeIfLate() {
            if (!unasked.isEmpty()
                    && (running.stream().allMatch(attempt -> attempt.holder().isSilent())
                            || endOfShare.filter(Deadline::isExpired).isPresent())) {
                askNext();
            }
        }

        void take(Attempt attempt) {
            running.remove(attempt);
            ForwardedAnswer answer = attempt.answer().resultNow();
            try {
                if (answer.hasFailure()) {
                    throw FailureCodec.fromMessage("A holder", answer.getFailure());
                }
                subquery.sum().accept(answer);
                open.remove(this);
                cancel();
            } catch (MorphogenException e) {
                failures.add(e);
                if (!e.reason().isRetryableAtAnotherReplica()) {
                    throw e;
                }
                if (running.isEmpty() && unasked.isEmpty()) {
                    throw preferred(failures);
                }
            }
        }

        void cancel() {
            running.forEach(attempt -> attempt.answer().cancel(false));
        }
    }

    private ForwardedRequest withTimeLeft(ForwardedRequest request) {
        return deadline.filter(_ -> request.hasQuery())
                .map(end -> Math.clamp(end.timeRemaining(TimeUnit.MILLISECONDS), 1, Integer.MAX_VALUE))
                .map(millis -> request.toBuilder()
                        .setQuery(request.getQuery().toBuilder().setDeadlineMillis(millis))
                        .build())
                .orElse(request);
    }

    private static MorphogenException preferred(List<MorphogenException> failures) {
        return PREFERRED.stream()
                .flatMap(reason -> failures.stream().filter(failure -> failure.reason() == reason))
                .findFirst()
                .orElse(failures.getLast());
    }
}
