package org.morphogen.bench.wallet;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** One direction of a {@link Line}. Bytes of all connections cross it in the order in which they came. Thread-safe. */
final class ShapedLink {
    /** Small enough that connections take turns. */
    private static final int PIECE_BYTES = 16 << 10;
    /** A sender may be so far ahead of the link, so that a thread that wakes late leaves no gap. */
    private static final long BUFFER_NANOS = Duration.ofMillis(20).toNanos();
    /** Stops a sender whose receiver does not read. */
    private static final int MAX_PIECES_UNDER_WAY = 4096;

    private final double nanosPerByte;
    private final long delayNanos;
    private long freeAt;

    /** No bytes mark the end of a stream. */
    private static final class Piece {
        private final byte[] bytes;
        private final long arrival;

        Piece(byte[] bytes, long arrival) {
            this.bytes = bytes;
            this.arrival = arrival;
        }
    }

    ShapedLink(double megabits, Duration delay, long nowNanos) {
        this.nanosPerByte = Byte.SIZE * 1000 / megabits;
        this.delayNanos = delay.toNanos();
        this.freeAt = nowNanos;
    }

    /** Queues bytes behind all earlier ones, and returns when the last of them arrives. */
    synchronized long arrival(int bytes, long nowNanos) {
        freeAt = nowNanos + Math.max(freeAt - nowNanos, 0) + Math.round(bytes * nanosPerByte);
        return freeAt + delayNanos;
    }

    /** Copies a stream across the link, until it has ended and all of it has arrived. */
    void copy(InputStream from, OutputStream to, IntConsumer counter) throws IOException, InterruptedException {
        BlockingQueue<Piece> underWay = new LinkedBlockingQueue<>(MAX_PIECES_UNDER_WAY);
        Thread sender = Thread.ofPlatform().daemon().start(() -> send(from, underWay));
        try {
            for (Piece piece = underWay.take(); piece.bytes.length > 0; piece = underWay.take()) {
                sleepUntil(piece.arrival);
                counter.accept(piece.bytes.length);
                to.write(piece.bytes);
            }
        } finally {
            sender.interrupt();
        }
    }

    private void send(InputStream from, BlockingQueue<Piece> underWay) {
        byte[] buffer = new byte[PIECE_BYTES];
        try {
            for (int count = 1; count > 0; ) {
                count = readOrEnd(from, buffer);
                long arrival = arrival(count, System.nanoTime());
                underWay.put(new Piece(Arrays.copyOf(buffer, count), arrival));
                sleepUntil(arrival - delayNanos - BUFFER_NANOS);
            }
        } catch (InterruptedException _) {
            // The receiver has hung up.
            Thread.currentThread().interrupt();
        }
    }

    private static int readOrEnd(InputStream from, byte[] buffer) {
        try {
            return Math.max(0, from.read(buffer));
        } catch (IOException _) {
            return 0;
        }
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    }
}
