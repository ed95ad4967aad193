package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.numa.MemoryBanks;

/**
 * Scans the chunks that queries need, segment by segment, round after round, as long as there are queries. A query
 * joins at the next segment, shares each pass over memory with all other active queries, and ends after one round over
 * its own chunks. Workers, which are threads, take segments one after another, so a slow worker delays only its own
 * segment.
 *
 * <p>Cancelled and expired queries are dropped before each segment. The caller limits how many queries are active.
 * Thread-safe; listeners are called on the workers' threads.
 */
public final class Carousel implements AutoCloseable {
    /** The deadline of a query that may take any time. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    private static final long CHECK_NANOS = 1_000_000;
    /** The time left to a query without deadline: half the range of nanoTime, so that differences do not overflow. */
    private static final long FOREVER_NANOS = Long.MAX_VALUE / 2;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition scanAdded = lock.newCondition();
    private final LongSupplier nanoTime;
    private final List<Thread> workers = new ArrayList<>();
    // The carousel's lock guards all fields below.
    private final BankRings rings;
    private final Set<ActiveScan> active = new LinkedHashSet<>();
    private final ScanCounters counters = new ScanCounters();
    private long lastCheckNanos;
    private boolean stopped;

    /** Starts {@code threads} scanning threads, at least 1, for chunks in a single memory bank. */
    public Carousel(int threads, ScanEngine engine) {
        this(threads, engine, MemoryBanks.ONE);
    }

    /** Starts {@code threads} scanning threads, at least 1, each for the chunks in one of the memory banks. */
    public Carousel(int threads, ScanEngine engine, MemoryBanks banks) {
        this(threads, engine, banks, System::nanoTime);
    }

    Carousel(int threads, ScanEngine engine, MemoryBanks banks, LongSupplier nanoTime) {
        this.rings = new BankRings(banks.count());
        this.nanoTime = nanoTime;
        this.lastCheckNanos = nanoTime.getAsLong();
        for (int worker = 0; worker < threads; worker++) {
            workers.add(Thread.ofPlatform()
                    .name("scan-" + worker)
                    .daemon()
                    .start(new ScanWorker(this, engine, banks, banks.ofThread(worker, threads))));
        }
    }

    /**
     * Starts scanning for a query. Until the query ends, each of its keys takes memory for one row, and 18 bytes for
     * each segment of the chunks that are being scanned.
     *
     * @param deadlineMillis time from now after which the query is aborted, or {@link #NO_DEADLINE}
     * @param listener called once with the outcome; within this call if the carousel has stopped
     */
    public void submit(ScanRequest request, long deadlineMillis, ScanListener listener) {
        long now = nanoTime.getAsLong();
        long withinNanos = deadlineMillis > FOREVER_NANOS / 1_000_000 ? FOREVER_NANOS : deadlineMillis * 1_000_000;
        ActiveScan scan = new ActiveScan(request, listener, now, now + withinNanos);
        lock.lock();
        try {
            if (!stopped) {
                rings.add(scan);
                active.add(scan);
                counters.started(scan);
                scanAdded.signalAll();
                return;
            }
        } finally {
            lock.unlock();
        }
        scan.abort(ScanAbort.STOPPED);
        scan.notifyListener();
    }

    /**
     * Reports from now on, in nanoseconds, how long each query waited for its first segment, and how long each completed
     * one took. Both run under the carousel's lock.
     */
    public void time(LongConsumer waits, LongConsumer turns) {
        lock.lock();
        try {
            counters.time(waits, turns);
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many queries are active, and what was scanned since the start. */
    public CarouselState state() {
        lock.lock();
        try {
            return counters.state(active.size());
        } finally {
            lock.unlock();
        }
    }

    /** Stops the scanning threads; active queries end with {@link ScanAbort#STOPPED}. */
    @Override
    public void close() {
        List<ActiveScan> done = new ArrayList<>();
        lock.lock();
        try {
            stopped = true;
            for (ActiveScan scan : List.copyOf(active)) {
                scan.abort(ScanAbort.STOPPED);
                if (scan.isDone()) {
                    remove(scan, done);
                }
            }
            rings.purge();
            scanAdded.signalAll();
        } finally {
            lock.unlock();
        }
        done.forEach(ActiveScan::notifyListener);
        awaitWorkers();
    }

    /**
     * Waits for a segment to scan, and stores it in {@code into}; returns false once the carousel has stopped. Prefers
     * chunks in memory bank {@code bank}, near which the calling worker runs. Meanwhile aborts cancelled and expired
     * queries and calls their listeners.
     */
    boolean take(SegmentTask into, int bank) throws InterruptedException {
        List<ActiveScan> done = List.of();
        boolean taken = false;
        while (!taken) {
            lock.lock();
            try {
                done = abortDue();
                long now = nanoTime.getAsLong();
                taken = rings.take(into, bank, now);
                if (taken) {
                    countWaits(into, now);
                } else if (done.isEmpty()) {
                    if (stopped) {
                        return false;
                    }
                    scanAdded.await();
                }
            } finally {
                lock.unlock();
            }
            done.forEach(ActiveScan::notifyListener);
        }
        return true;
    }

    /** Counts how long the queries have waited whose first segment this is. */
    private void countWaits(SegmentTask taken, long now) {
        for (ChunkScan chunkScan : taken.chunkScans()) {
            ActiveScan scan = chunkScan.scan();
            if (scan.begin()) {
                counters.begun(now - scan.startedNanos());
            }
        }
    }

    /** Counts a segment as scanned. If scanning it failed ({@code defect}), aborts all queries that needed it. */
    void finished(SegmentTask segment, boolean defect) {
        List<ActiveScan> done = new ArrayList<>(0);
        lock.lock();
        try {
            counters.scanned(segment);
            for (ChunkScan chunkScan : segment.chunkScans()) {
                ActiveScan scan = chunkScan.scan();
                if (chunkScan.remaining() == 0) {
                    chunkScan.forgetNodes();
                }
                if (defect) {
                    scan.abort(ScanAbort.DEFECT);
                }
                if (scan.segmentDone()) {
                    remove(scan, done);
                }
            }
            if (defect) {
                rings.purge();
            }
        } finally {
            lock.unlock();
        }
        done.forEach(ActiveScan::notifyListener);
    }

    /**
     * Aborts cancelled and expired queries. Returns those that no worker uses any more, so that their listeners can be
     * called.
     */
    private List<ActiveScan> abortDue() {
        long now = nanoTime.getAsLong();
        if (now - lastCheckNanos < CHECK_NANOS) {
            return List.of();
        }
        lastCheckNanos = now;
        List<ActiveScan> done = new ArrayList<>(0);
        boolean anyAborted = false;
        for (Iterator<ActiveScan> scans = active.iterator(); scans.hasNext(); ) {
            ActiveScan scan = scans.next();
            @Nullable ScanAbort why = scan.isAborted() ? null : scan.dueAbort(now);
            if (why != null) {
                scan.abort(why);
                anyAborted = true;
                if (scan.isDone()) {
                    scans.remove();
                    countOutcome(scan);
                    done.add(scan);
                }
            }
        }
        if (anyAborted) {
            rings.purge();
        }
        return done;
    }

    private void remove(ActiveScan scan, List<ActiveScan> done) {
        if (active.remove(scan)) {
            countOutcome(scan);
            done.add(scan);
        }
    }

    private void countOutcome(ActiveScan scan) {
        ScanAbort why = scan.abortReason();
        if (why == null) {
            counters.completed(scan, nanoTime.getAsLong() - scan.startedNanos());
        } else {
            counters.aborted(scan, why);
        }
    }

    private void awaitWorkers() {
        boolean interrupted = false;
        for (Thread worker : workers) {
            while (worker.isAlive()) {
                try {
                    worker.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
