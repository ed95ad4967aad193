package org.morphogen.server.web;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One WebSocket, as a web page opens it. It reads what the server sends, one message after the other, unless it is lazy. */
public final class WebPage implements WebSocket.Listener {
    private static final int SECONDS = 60;

    private final boolean lazy;
    /** Texts, bytes, and at last the number with which the server closes. */
    private final BlockingQueue<Object> read = new LinkedBlockingQueue<>();

    private final StringBuilder text = new StringBuilder();
    private ByteString bytes = ByteString.EMPTY;
    private @Nullable WebSocket socket;

    private WebPage(boolean lazy) {
        this.lazy = lazy;
    }

    /** Opens a WebSocket for a call; fails with a {@link WebSocketHandshakeException} if the server refuses it. */
    public static WebPage open(WebSocket.Builder builder, URI url, boolean lazy, String... subprotocols)
            throws WebSocketHandshakeException {
        WebPage page = new WebPage(lazy);
        try {
            String[] more = Arrays.copyOfRange(subprotocols, 1, subprotocols.length);
            page.socket = builder.subprotocols(subprotocols[0], more)
                    .buildAsync(url, page)
                    .join();
            return page;
        } catch (CompletionException e) {
            if (e.getCause() instanceof WebSocketHandshakeException refused) {
                throw refused;
            }
            throw e;
        }
    }

    public static WebPage open(HttpClient client, URI url) throws WebSocketHandshakeException {
        return open(client.newWebSocketBuilder(), url, false, "morphogen");
    }

    public WebSocket socket() {
        return Objects.requireNonNull(socket);
    }

    public CompletableFuture<WebSocket> send(MessageLite message) {
        return socket().sendBinary(ByteBuffer.wrap(message.toByteArray()), true);
    }

    /** Returns the next thing that the server sends. */
    public Object next() throws InterruptedException {
        Object next = read.poll(SECONDS, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("the server sends nothing");
        }
        return next;
    }

    @Override
    public void onOpen(WebSocket opened) {
        if (!lazy) {
            opened.request(1);
        }
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
        text.append(data);
        if (last) {
            read.add(text.toString());
            text.setLength(0);
        }
        from.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean last) {
        bytes = bytes.concat(ByteString.copyFrom(data));
        if (last) {
            read.add(bytes);
            bytes = ByteString.EMPTY;
        }
        from.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
        read.add(status);
        return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
        read.add(error);
    }
}
