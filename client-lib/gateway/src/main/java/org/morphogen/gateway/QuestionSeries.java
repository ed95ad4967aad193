package org.morphogen.gateway;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

/**
 * Sends questions to the parties in series, so that their number tells little. A series begins when somebody has a question.
 * One question follows the other then, no sooner than {@code pace} after the last one began, whether somebody has one or not:
 * until {@code shortest} were sent, and if some wait then, until twice as many were, up to {@value #LONGEST}. A series goes
 * on to its end whatever the answers are. All of its questions are about one block, which the parties see.
 *
 * <p>If somebody may need code, a question for code follows every {@value #STATES_PER_CODE} of the others. Thread-safe.
 */
final class QuestionSeries implements AutoCloseable {
    static final int LONGEST = 64;
    static final int STATES_PER_CODE = 2;
    private static final int MOST_WAITING = 1000;
    /** After an answer, this part of the pace is left for somebody who needs it for the next question. */
    private static final int ANSWER_TIMES = 4;

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Fillers fillers;
    private final Duration pace;
    private final int shortest;
    private final Thread thread;
    private int callsWithNewCode;
    private boolean wantsCode;
    private long askedForCode;
    private boolean isClosed;
    private volatile boolean isIdle = true;

    /** What a question is for. */
    enum Kind {
        /** An account and a slot. */
        STATE,
        /** The code of an account. */
        CODE
    }

    /** Asks random questions that look like all others, for the times at which nobody has one. */
    @FunctionalInterface
    interface Fillers {
        /** Asks about the state after a block. */
        void ask(Kind kind, Bytes32 block);
    }

    private record Waiting(Kind kind, Bytes32 block, FutureTask<?> question) {}

    QuestionSeries(Fillers fillers, Duration pace, int shortest) {
        this.shortest = shortest;
        this.fillers = fillers;
        this.pace = pace;
        this.thread = Thread.ofVirtual().name("questions").start(this::run);
    }

    /** Asks a question about the state after a block when its turn comes. A cancelled one is not asked. */
    synchronized <T> Future<T> ask(Kind kind, Bytes32 block, Callable<T> question) {
        if (isClosed || waiting.size() == MOST_WAITING) {
            throw RpcError.failed(isClosed ? "The gateway is closing." : "Too many reads wait already.");
        }
        FutureTask<T> task = new FutureTask<>(question);
        waiting.add(new Waiting(kind, block, task));
        wantsCode |= kind == Kind.CODE;
        notifyAll();
        return task;
    }

    /**
     * Lets questions for code be part of all series until {@link #needsNoCode}, whether there will be any or not. Returns how
     * many there were before.
     */
    synchronized long mayNeedCode() {
        callsWithNewCode++;
        wantsCode = true;
        return askedForCode;
    }

    /**
     * Ends what {@link #mayNeedCode} has begun, once the series that runs is over. If there was none meanwhile, one follows.
     *
     * @param before what {@code mayNeedCode} has returned
     * @param block the block that such a series is about
     */
    synchronized void needsNoCode(long before, Bytes32 block) {
        callsWithNewCode--;
        if (isIdle && waiting.isEmpty() && askedForCode == before && !isClosed) {
            waiting.add(new Waiting(Kind.STATE, block, filler(Kind.STATE, block)));
            notifyAll();
        } else if (isIdle) {
            endCodes();
        }
    }

    /** Returns whether no series runs. */
    boolean isIdle() {
        return isIdle;
    }

    /** Returns how many questions wait for their turn. */
    synchronized int waiting() {
        return waiting.size();
    }

    private void run() {
        try {
            while (true) {
                runSeries(awaitQuestion());
                isIdle = true;
            }
        } catch (InterruptedException e) {
            isIdle = true;
        }
    }

    /** Waits until there is a question, and returns its block. */
    private synchronized Bytes32 awaitQuestion() throws InterruptedException {
        while (waiting.isEmpty()) {
            requireOpen();
            wait();
        }
        isIdle = false;
        return waiting.getFirst().block();
    }

    /** A question may have taken the interruption for itself. */
    private synchronized void requireOpen() throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("closed");
        }
    }

    private void runSeries(Bytes32 block) throws InterruptedException {
        int sentStates = 0;
        int sentCodes = 0;
        int length = shortest;
        do {
            while (sentStates < length || lacksCode(sentCodes, length)) {
                long begin = System.nanoTime();
                if (lacksCode(sentCodes, sentStates)) {
                    askNext(Kind.CODE, block);
                    sentCodes++;
                } else {
                    askNext(Kind.STATE, block);
                    sentStates++;
                }
                requireOpen();
                long next = Math.max(begin + pace.toNanos(), System.nanoTime() + pace.toNanos() / ANSWER_TIMES);
                Thread.sleep(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
            }
            length *= 2;
        } while (length <= LONGEST && isAnyAbout(block));
        endCodes();
    }

    private synchronized boolean lacksCode(int sentCodes, int sentStates) {
        return wantsCode && sentCodes < sentStates / STATES_PER_CODE;
    }

    private synchronized boolean isAnyAbout(Bytes32 block) {
        return waiting.stream().anyMatch(next -> next.block().equals(block));
    }

    private synchronized void endCodes() {
        wantsCode = callsWithNewCode > 0 || waiting.stream().anyMatch(next -> next.kind() == Kind.CODE);
    }

    private void askNext(Kind kind, Bytes32 block) {
        take(kind, block).orElseGet(() -> filler(kind, block)).run();
    }

    /** Returns a question that nobody waits for. Whatever comes of it, the series goes on. */
    private FutureTask<?> filler(Kind kind, Bytes32 block) {
        return new FutureTask<>(() -> fillers.ask(kind, block), true);
    }

    /** Takes the first question of a kind about a block out of those that wait; forgets cancelled ones. */
    private synchronized Optional<FutureTask<?>> take(Kind kind, Bytes32 block) {
        askedForCode += kind == Kind.CODE ? 1 : 0;
        waiting.removeIf(next -> next.question().isCancelled());
        for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
            Waiting next = all.next();
            if (next.kind() == kind && next.block().equals(block)) {
                all.remove();
                return Optional.of(next.question());
            }
        }
        return Optional.empty();
    }

    /** Cancels the questions that wait. */
    @Override
    public synchronized void close() {
        isClosed = true;
        waiting.forEach(next -> next.question().cancel(false));
        waiting.clear();
        thread.interrupt();
    }
}
