package org.morphogen.coordinator.generation.leader;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.cluster.leadership.LeadershipLostException;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.LogContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * The single thread on which a leader works during a term. Other threads pass it tasks and wait for the results.
 * Thread-safe.
 */
final class LeaderLoop implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final long ANSWER_WITHIN_SECONDS = 10;

    private final long term;
    private final Consumer<MorphogenException> onLost;
    private final ScheduledExecutorService thread;
    private volatile boolean over;

    /** @param onLost called once when the leader's term turns out to be over; must not block */
    LeaderLoop(long term, Consumer<MorphogenException> onLost) {
        this.term = term;
        this.onLost = onLost;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("leader-term-" + term).factory());
        thread.execute(() -> MDC.put("term", Long.toString(term)));
    }

    /** Runs a task on the leader's thread again and again, until the task throws an exception. */
    void repeat(Runnable task, Duration pause) {
        var _ = thread.scheduleWithFixedDelay(task, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    boolean isOver() {
        return over;
    }

    /** Marks the leader's term as over. Reports the reason, unless the term was marked as over before. */
    void endTerm(MorphogenException why) {
        if (!over) {
            over = true;
            onLost.accept(why);
        }
    }

    /** Runs a task on the leader's thread; ignores it after {@link #close}. */
    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("An answer arrived after the end of term {}", term);
        }
    }

    /**
     * Runs a task on the leader's thread and returns its result. Fails as the task does, or with UNAVAILABLE when the
     * leader's term is over or the result does not come within {@value #ANSWER_WITHIN_SECONDS} s.
     */
    <T> T ask(Callable<T> task) {
        if (over) {
            throw unavailable(null);
        }
        Future<T> answer = submit(task);
        try {
            return answer.get(ANSWER_WITHIN_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LeadershipLostException lost) {
                endTerm(lost.failure());
                throw unavailable(lost);
            }
            if (e.getCause() instanceof MorphogenException known) {
                throw known;
            }
            throw new IllegalStateException("a task of the leader's loop failed unexpectedly", e);
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw unavailable(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(e);
        }
    }

    /** Ends the leader's thread without a call of {@code onLost}, and waits a while for the task that is running. */
    @Override
    public void close() {
        over = true;
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(ANSWER_WITHIN_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("The loop of term {} did not stop in time; its writes fail once a new term begins", term);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> Future<T> submit(Callable<T> task) {
        FutureTask<T> answer = new FutureTask<>(task);
        try {
            thread.execute(LogContext.kept(answer));
            return answer;
        } catch (RejectedExecutionException e) {
            throw unavailable(e);
        }
    }

    private static MorphogenException unavailable(@Nullable Throwable cause) {
        return FailureReason.UNAVAILABLE
                .because("The leader is stepping down or waiting for ZooKeeper.")
                .causedBy(cause);
    }
}
