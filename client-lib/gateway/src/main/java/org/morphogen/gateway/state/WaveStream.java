package org.morphogen.gateway.state;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.ScheduledCall.Owed;
import org.morphogen.snapshot.BlockInfo;

/** Holds the requests that wait for leaves, and wakes them. A subclass decides when waves leave. Secret; thread-safe. */
abstract class WaveStream implements AutoCloseable {
    static final long MAX_SILENCE = 60_000;
    static final long MAX_WAIT = 600_000;
    static final String NOT_IN_TIME = "The parties have not answered in time.";
    /** Some batches of 1,000. */
    static final int MAX_CALLS = 4096;

    final StateCache cache;
    /** Monotonic, in milliseconds. */
    final LongSupplier clock;

    final ReentrantLock lock = new ReentrantLock();
    private final Map<ScheduledCall, PendingRead> reads = new LinkedHashMap<>();
    private boolean isClosed;

    WaveStream(StateCache cache, LongSupplier clock) {
        this.cache = cache;
        this.clock = clock;
    }

    /** Fetches what must be at hand before a request begins at a block. */
    abstract void prepare(BlockInfo block) throws InterruptedException;

    /** Returns at how many blocks a request for the latest one may begin. */
    abstract int maxAttempts();

    /** Returns why a request may not wait any longer, if that is so. */
    abstract Optional<RuntimeException> obstacle(PendingRead read, long now);

    /** Notes whether a request still waits. */
    abstract void update(PendingRead read, long now);

    /** Returns whether a burst runs, or a wave of cover traffic is on its way. */
    abstract boolean isRunning();

    /** Returns what the user should know of the parties' answers. */
    abstract Optional<String> problem();

    /** Hears of a new call, and may refuse it. */
    void added(ScheduledCall call) {}

    void removed(ScheduledCall call) {}

    /** Hears of each {@link #change}. */
    void changed() {}

    final <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Does something under the lock that the sending threads must look at. */
    final void change(Runnable action) {
        lock.lock();
        try {
            action.run();
            changed();
        } finally {
            lock.unlock();
        }
    }

    PendingRead open(BlockInfo block, boolean namesLatest, Owed owed, CallSize size) {
        ScheduledCall call = new ScheduledCall(block, namesLatest, owed, size, clock.getAsLong());
        PendingRead read = new PendingRead(call, lock.newCondition());
        change(() -> {
            if (reads.size() >= MAX_CALLS) {
                throw tooMany();
            }
            if (isClosed && owed != Owed.NOTHING) {
                throw closing();
            }
            added(call);
            reads.put(call, read);
        });
        return read;
    }

    /** Lets a request begin anew at another block. */
    void restart(PendingRead read, BlockInfo block) {
        change(() -> {
            read.block = block;
            read.call.block = block;
            read.guesses = List.of();
            read.failure = Optional.empty();
        });
    }

    void close(PendingRead read) {
        change(() -> {
            reads.remove(read.call);
            removed(read.call);
        });
    }

    /** Takes a request's places away, because its client has left. Its burst keeps the length that it has reached. */
    void abandon(PendingRead read) {
        change(() -> {
            read.isAbandoned = true;
            close(read);
            read.served.signal();
        });
    }

    /** Waits until the needed leaves are found, with those guesses that are known by then; else returns why not. */
    Optional<PendingRead.Failure> await(PendingRead read, List<Leaf> needs, List<Leaf> guesses, boolean withProofs)
            throws InterruptedException {
        lock.lock();
        try {
            read.needs = needs;
            read.guesses = guesses;
            read.withProofs = withProofs;
            read.found = new HashMap<>();
            read.waitingSince = clock.getAsLong();
            if (!read.isAbandoned) {
                change(() -> serve(read));
            }
            while (read.call.waits) {
                read.served.await();
            }
            if (read.isAbandoned) {
                throw RpcError.failed("The client has left.");
            }
            if (!read.needs.isEmpty()) {
                return read.failure;
            }
            guesses.forEach(leaf -> cache.find(read.block, leaf).ifPresent(value -> read.found.put(leaf, value)));
            return Optional.empty();
        } finally {
            read.needs = List.of();
            read.call.setWaiting(false, false, 0, clock.getAsLong());
            lock.unlock();
        }
    }

    /** Gives a request what is known of its needs, and wakes it unless it still waits. */
    private void serve(PendingRead read) {
        long now = clock.getAsLong();
        read.takeFrom(cache, now);
        if (read.waits() && isClosed) {
            read.fail(PendingRead.Origin.WAVE, closing());
        } else if (read.waits()) {
            obstacle(read, now).ifPresent(why -> read.fail(PendingRead.Origin.WAVE, why));
        }
        update(read, now);
        if (!read.waits()) {
            read.served.signal();
        }
    }

    /** Gives the waiting requests what is known, and fails those that have waited too long. */
    void serveAll() {
        change(() ->
                reads.values().stream().filter(read -> read.call.waits).toList().forEach(this::serve));
    }

    /** Returns the open requests, oldest first. Needs the lock. */
    final Stream<PendingRead> reads() {
        return reads.values().stream();
    }

    final PendingRead readOf(ScheduledCall call) {
        return Objects.requireNonNull(reads.get(call));
    }

    static RpcError tooMany() {
        return RpcError.failed("Too many reads wait already.");
    }

    private static RpcError closing() {
        return RpcError.failed("The gateway is closing.");
    }

    boolean hasWaitingCalls() {
        return locked(() -> reads.keySet().stream().anyMatch(call -> call.waits));
    }

    @Override
    public void close() {
        change(() -> isClosed = true);
        serveAll();
    }
}
