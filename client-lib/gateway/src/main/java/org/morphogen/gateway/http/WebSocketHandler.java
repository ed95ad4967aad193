package org.morphogen.gateway.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.websocket.api.Callback;
import org.eclipse.jetty.websocket.api.Session;
import org.eclipse.jetty.websocket.server.WebSocketUpgradeHandler;
import org.morphogen.gateway.methods.Subscriptions;
import org.morphogen.gateway.rpc.JsonRpc;

/**
 * Answers calls that come over a WebSocket, {@value #MAX_CONCURRENT} of each connection at a time. Answers can come in another
 * order than the calls; each has its call's id. One connection; thread-safe.
 */
public final class WebSocketHandler implements Session.Listener.AutoDemanding {
    private static final int MAX_CONCURRENT = 100;
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private final JsonRpc rpc;
    private final Subscriptions subscriptions;
    private final Semaphore free = new Semaphore(MAX_CONCURRENT);
    private volatile Optional<Session> session = Optional.empty();

    private WebSocketHandler(JsonRpc rpc, Subscriptions.Source feeds) {
        this.rpc = rpc;
        this.subscriptions =
                new Subscriptions(feeds, message -> send(message.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns a handler that turns requests for a WebSocket into one, and passes all others on. */
    public static Handler.Wrapper handler(Server server, JsonRpc rpc, Subscriptions.Source feeds, int mostBytes) {
        return WebSocketUpgradeHandler.from(server, container -> {
            container.setMaxTextMessageSize(mostBytes);
            container.setIdleTimeout(SILENCE);
            container.addMapping("/*", (request, response, callback) -> new WebSocketHandler(rpc, feeds));
        });
    }

    @Override
    public void onWebSocketOpen(Session opened) {
        session = Optional.of(opened);
    }

    @Override
    public void onWebSocketClose(int status, String reason, Callback callback) {
        subscriptions.close();
        callback.succeed();
    }

    @Override
    public void onWebSocketError(Throwable cause) {
        subscriptions.close();
    }

    /** The next message is read once this returns, so a connection with too many calls has to wait. */
    @Override
    public void onWebSocketText(String message) {
        free.acquireUninterruptibly();
        Thread.ofVirtual().name("websocket-call").start(() -> {
            CountDownLatch answered = new CountDownLatch(1);
            try {
                new JsonRpc(subscriptions.around(rpc.methods(), answered))
                        .answer(message.getBytes(StandardCharsets.UTF_8))
                        .ifPresent(this::send);
            } catch (InterruptedException | JsonProcessingException e) {
                session.ifPresent(Session::disconnect);
            } finally {
                answered.countDown();
                free.release();
            }
        });
    }

    private void send(byte[] answer) {
        session.ifPresent(open -> {
            Callback.Completable sent = new Callback.Completable();
            open.sendText(new String(answer, StandardCharsets.UTF_8), sent);
            sent.exceptionally(_ -> null).join();
        });
    }
}
