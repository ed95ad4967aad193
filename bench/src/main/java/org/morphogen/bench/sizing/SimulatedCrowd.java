package org.morphogen.bench.sizing;

import com.google.common.math.Quantiles;
import com.google.common.net.InetAddresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.SimulatedCarousel;
import org.morphogen.server.fairness.Peer;

/** Wallets that spend the reference half hour at one node. Each of its bursts begins at a random time. Used once. */
public final class SimulatedCrowd {
    /** A client's pause and its line, between two round trips. */
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();
    /** Waves that begin before the queue has built up do not count. */
    private static final long WARM_UP_NANOS = Duration.ofSeconds(30).toNanos();
    /** A node would refuse queries long before. */
    private static final int MAX_OPEN_QUERIES = 2048;

    private final List<List<WaveShape>> bursts;
    private final SimulatedState state;
    private final SimulatedCarousel node;
    private final Random random = new Random(1);
    private final List<Double> smallWaveSeconds = new ArrayList<>();
    private int callers;
    private int openQueries;

    /**
     * How long wallets waited for a small wave; infinite if the queue overflowed.
     *
     * @param busy the part of the time in which the node scanned
     */
    public record Outcome(double medianSeconds, double p99Seconds, double busy) {}

    public SimulatedCrowd(SimulatedState state, SimulatedServer server, HalfHour halfHour) {
        this.bursts = halfHour.bursts();
        this.state = state;
        this.node = new SimulatedCarousel(SimulatedServer.WORKERS, state.bytes(), server::nanos);
    }

    /** Adds callers that each keep eight queries open, every second one with as many keys as a message may have. */
    public SimulatedCrowd besideGreedy(int count) {
        for (int i = 0; i < count; i++) {
            Peer caller = newCaller();
            for (ScanRequest query : state.plainQueries(i % 2 == 0 ? 8 : 256)) {
                node.after(0, () -> repeat(caller, query));
                node.after(0, () -> repeat(caller, query));
            }
        }
        return this;
    }

    /** Runs until this number of small waves have been timed. */
    public Outcome run(int wallets, int smallWaves) {
        node.after(0, () -> arrive(wallets));
        while (smallWaveSeconds.size() < smallWaves) {
            if (openQueries > MAX_OPEN_QUERIES) {
                return new Outcome(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY, 1);
            }
            node.step();
        }
        return new Outcome(
                Quantiles.median().compute(smallWaveSeconds),
                Quantiles.percentiles().index(99).compute(smallWaveSeconds),
                (double) node.busyNanos() / SimulatedServer.WORKERS / node.nowNanos());
    }

    private Peer newCaller() {
        return Peer.of(InetAddresses.fromInteger(++callers));
    }

    private void repeat(Peer caller, ScanRequest query) {
        node.submit(caller, query, () -> repeat(caller, query));
    }

    private void arrive(int wallets) {
        new Burst(bursts.get(callers % bursts.size())).nextRoundTrip();
        double meanNanos = (double) HalfHour.NANOS / bursts.size() / wallets;
        node.after((long) (meanNanos * random.nextExponential()), () -> arrive(wallets));
    }

    private final class Burst {
        private final Peer wallet = newCaller();
        private final Iterator<WaveShape> waves;
        private Iterator<List<ScanRequest>> roundTrips = Collections.emptyIterator();
        private boolean isTimed;
        private long waitedNanos;

        Burst(List<WaveShape> waves) {
            this.waves = waves.iterator();
        }

        void nextRoundTrip() {
            if (!roundTrips.hasNext()) {
                if (isTimed) {
                    smallWaveSeconds.add(waitedNanos / 1e9);
                }
                if (!waves.hasNext()) {
                    return;
                }
                WaveShape shape = waves.next();
                roundTrips = state.roundTrips(shape).iterator();
                isTimed = shape.equals(HalfHour.SMALL) && node.nowNanos() >= WARM_UP_NANOS;
                waitedNanos = 0;
            }
            send(roundTrips.next());
        }

        private void send(List<ScanRequest> queries) {
            long sentNanos = node.nowNanos();
            AtomicInteger unanswered = new AtomicInteger(queries.size());
            openQueries += queries.size();
            queries.forEach(query -> node.submit(wallet, query, () -> {
                openQueries--;
                if (unanswered.decrementAndGet() == 0) {
                    waitedNanos += node.nowNanos() - sentNanos;
                    node.after(PAUSE_NANOS, this::nextRoundTrip);
                }
            }));
        }
    }
}
