package org.morphogen.runtime.lifecycle;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Closes parts that belong together, the newest first. A part that cannot be closed does not keep the others from being
 * closed. Thread-safe.
 */
public final class ClosingStack implements AutoCloseable {
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Consumer<Exception> onFailure;

    /** @param onFailure logs why a part could not be closed */
    public ClosingStack(Consumer<Exception> onFailure) {
        this.onFailure = onFailure;
    }

    /** Adds a part; returns it. */
    public synchronized <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    /** Adds a part and the way to close it; returns the part. */
    public synchronized <T> T add(T part, Consumer<? super T> close) {
        parts.push(() -> close.accept(part));
        return part;
    }

    /** Adds a part that is closed after those that were added before. */
    public synchronized <T> void addLast(T part, Consumer<? super T> close) {
        parts.addLast(() -> close.accept(part));
    }

    /** Closes all parts. A second call waits for the first one and does nothing else. */
    @Override
    public synchronized void close() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                onFailure.accept(e);
            }
        }
    }
}
