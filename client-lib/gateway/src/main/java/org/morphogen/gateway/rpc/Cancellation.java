package org.morphogen.gateway.rpc;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells calls that their client has left. They are not interrupted, since that could break off a fetch that all calls share, or a
 * transaction on its way. Thread-safe.
 */
public final class Cancellation {
    private final Set<Runnable> listeners = new HashSet<>();
    private boolean isCancelled;

    /** Runs a listener when the client leaves, or now if it has left. */
    public void listen(Runnable listener) {
        synchronized (this) {
            if (!isCancelled) {
                listeners.add(listener);
                return;
            }
        }
        listener.run();
    }

    public synchronized boolean isCancelled() {
        return isCancelled;
    }

    public synchronized void forget(Runnable listener) {
        listeners.remove(listener);
    }

    /** Never blocks: listeners run on threads of their own. */
    public synchronized void cancel() {
        isCancelled = true;
        List.copyOf(listeners).forEach(Thread::startVirtualThread);
        listeners.clear();
    }
}
