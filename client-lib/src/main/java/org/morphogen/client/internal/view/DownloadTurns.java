package org.morphogen.client.internal.view;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Limits the downloads of blocks, since retries would otherwise fill a slow line until none ends in time. The first attempt at a new
 * head never waits. Thread-safe.
 */
final class DownloadTurns {
    static final int AT_ONCE = 4;

    private final Semaphore free = new Semaphore(AT_ONCE, true);
    private final AtomicLong newest = new AtomicLong(-1);

    /** Returns whether the download has succeeded. */
    boolean run(long block, BooleanSupplier download) {
        if (newest.getAndAccumulate(block, Math::max) < block) {
            return download.getAsBoolean();
        }
        free.acquireUninterruptibly();
        try {
            return download.getAsBoolean();
        } finally {
            free.release();
        }
    }
}
