package org.morphogen.coordinator.following.blocks;

import java.time.Duration;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.ClusterView;

/** The windows of the newest view. Thread-safe. */
final class CurrentWindows {
    /** A client may have its view from another coordinator, which ZooKeeper has told a moment earlier. */
    private static final Duration MAX_LAG = Duration.ofSeconds(1);

    private final ViewSource views;
    private Windows last = new Windows(ClusterView.getDefaultInstance());

    CurrentWindows(ViewSource views) {
        this.views = views;
    }

    /** Fails with UNAVAILABLE while no view is known. */
    synchronized Windows get() {
        ClusterView view = views.current();
        if (!view.equals(last.view())) {
            last = new Windows(view);
        }
        return last;
    }

    /** Returns the windows once they have what a client asks for, or as they are after a short time. */
    Windows await(Predicate<Windows> suffice) throws InterruptedException {
        long untilNanos = System.nanoTime() + MAX_LAG.toNanos();
        Windows now = get();
        while (!suffice.test(now) && views.awaitOther(now.view(), Duration.ofNanos(untilNanos - System.nanoTime()))) {
            now = get();
        }
        return now;
    }
}
