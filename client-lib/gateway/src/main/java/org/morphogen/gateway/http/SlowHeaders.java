package org.morphogen.gateway.http;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Closes an HTTP connection whose request has begun, but not got to the end of its headers in time. Jetty calls no handler
 * before that, and each byte restarts its idle timeout. Thread-safe.
 */
public final class SlowHeaders extends Handler.Wrapper implements Connection.Listener {
    private static final Duration POLL = Duration.ofMillis(500);

    private final Scheduler scheduler;
    private final Map<Connection, Watch> watches = new ConcurrentHashMap<>();

    /** It must also listen to the factory of HTTP connections. */
    public SlowHeaders(Scheduler scheduler, Handler next) {
        super(next);
        this.scheduler = scheduler;
    }

    @Override
    public void onOpened(Connection connection) {
        Watch watch = new Watch(connection);
        watches.put(connection, watch);
        watch.run();
    }

    @Override
    public void onClosed(Connection connection) {
        watches.remove(connection);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        Watch watch = watches.get(request.getConnectionMetaData().getConnection());
        if (watch != null) {
            watch.pause();
            Request.addCompletionListener(request, _ -> watch.resume());
        }
        return super.handle(request, response, callback);
    }

    private final class Watch implements Runnable {
        private final Connection connection;
        /** The bytes of the requests that have been answered. */
        private long answeredBytes;

        private OptionalLong beginNanos = OptionalLong.empty();
        private boolean isPaused;

        Watch(Connection connection) {
            this.connection = connection;
        }

        synchronized void pause() {
            isPaused = true;
            beginNanos = OptionalLong.empty();
        }

        synchronized void resume() {
            isPaused = false;
            answeredBytes = connection.getBytesIn();
        }

        @Override
        public void run() {
            if (isLate()) {
                connection.getEndPoint().close();
            } else if (watches.containsKey(connection)) {
                var _ = scheduler.schedule(this, POLL);
            }
        }

        private synchronized boolean isLate() {
            long now = System.nanoTime();
            if (!isPaused && connection.getBytesIn() > answeredBytes) {
                beginNanos = OptionalLong.of(beginNanos.orElse(now));
            }
            return now - beginNanos.orElse(now) >= RequestBody.MAX_TIME.toNanos();
        }
    }
}
