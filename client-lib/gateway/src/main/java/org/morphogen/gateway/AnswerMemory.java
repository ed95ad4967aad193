package org.morphogen.gateway;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.RpcError;

/**
 * Remembers what came of the questions that were used last, at most {@value #MOST}. Answers that prove nothing stay too: asking
 * again would tell a party that lies that its guess was right. Secret; thread-safe.
 */
final class AnswerMemory<K, V> {
    static final int MOST = 4096;
    private static final Duration MOST_WAIT = Duration.ofMinutes(1);

    private final Map<K, Future<V>> answers = new RecentEntries<>(MOST);

    /** Returns the answer to a question. Asks only if that was not done, or has failed for a reason that may be over. */
    synchronized Future<V> find(K question, Supplier<Future<V>> asking) {
        Future<V> known = answers.get(question);
        if (known != null && !hasFailedForNow(known)) {
            return known;
        }
        Future<V> asked = asking.get();
        answers.put(question, asked);
        return asked;
    }

    /** Returns whether a question has an answer, or one is to come. */
    synchronized boolean has(K question) {
        Future<V> known = answers.get(question);
        return known != null && !hasFailedForNow(known);
    }

    /** Remembers an answer that is still to come, unless there is one. */
    synchronized void expect(K question, Future<V> answer) {
        var _ = find(question, () -> answer);
    }

    private static boolean hasFailedForNow(Future<?> answer) {
        return switch (answer.state()) {
            case RUNNING, SUCCESS -> false;
            case CANCELLED -> true;
            case FAILED ->
                !(answer.exceptionNow() instanceof MorphogenException failure
                        && failure.reason() == FailureReason.PROOF_INVALID);
        };
    }

    /** Waits for an answer, but not for ever. */
    static <V> V await(Future<V> answer) throws InterruptedException {
        try {
            return answer.get(MOST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MorphogenException failure) {
                throw failure;
            }
            throw new IllegalStateException("a read failed unexpectedly", e.getCause());
        } catch (TimeoutException | CancellationException e) {
            answer.cancel(false);
            throw RpcError.failed("The parties have not answered in time.");
        }
    }
}
