package org.morphogen.node.handover;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.morphogen.settings.ByteSize;

/** Spaces out what this node sends to other nodes, so that it leaves room for lookups. Thread-safe. */
public final class SendingPace {
    private static final double NANOS_PER_SECOND = 1e9;

    private final double nanosPerByte;
    private long nextNanos = System.nanoTime();

    /** Limits sending to {@code perSecond}; there is no limit if that is empty. */
    public SendingPace(Optional<ByteSize> perSecond) {
        this.nanosPerByte =
                perSecond.map(rate -> NANOS_PER_SECOND / rate.bytes()).orElse(0.0);
    }

    /** Waits until the given number of bytes may be sent. */
    public void await(int bytes) throws InterruptedException {
        long waitNanos = reserve(bytes) - System.nanoTime();
        if (waitNanos > 0) {
            TimeUnit.NANOSECONDS.sleep(waitNanos);
        }
    }

    /** Returns when the bytes may be sent. Those after them wait for as long as these may take. */
    private synchronized long reserve(int bytes) {
        long now = System.nanoTime();
        long due = nextNanos - now > 0 ? nextNanos : now;
        nextNanos = due + (long) (bytes * nanosPerByte);
        return due;
    }
}
