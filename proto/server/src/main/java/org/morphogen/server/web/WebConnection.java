package org.morphogen.server.web;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.transport.Limits;

/**
 * The WebSocket of one call, or of {@link SharedCalls}.
 * It reads from the network only while the call wants messages, so that a client that sends faster
 * has to wait. Any thread may send, request and end; the rest runs in the connection's own.
 */
// A failed write closes the channel, which channelInactive or a timeout handles.
@SuppressWarnings("FutureReturnValueIgnored")
final class WebConnection extends ChannelInboundHandlerAdapter implements CallTransport {
    /** The event that says that the server takes no more calls. */
    static final Object SHUTDOWN = new Object();

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Channel channel;
    private final OpenCall counted;
    private final Receiver call;
    private final int maxMessageBytes;
    private final Queue<ByteString> arrived = new ArrayDeque<>();
    /** What has come of the next message. */
    private ByteString message = ByteString.EMPTY;

    private int wanted;
    private boolean ended;

    private record FailureMessage(String reason, String message, Map<String, String> facts) {}

    /** The call that the connection is for. */
    interface Receiver {
        void onMessage(ByteString message);

        /** Ends the call, since the client breaks the protocol. */
        void refuse(MorphogenException failure);

        /** The client has closed the connection, or is gone. */
        void onGone();

        /** The server takes no more calls; those that run go on. */
        default void onShutdown() {}
    }

    /**
     * Creates the connection and its receiver, on the connection's thread.
     *
     * @param counted limits the bytes that wait because of the call
     */
    WebConnection(Channel channel, OpenCall counted, int maxMessageBytes, Function<WebConnection, Receiver> receiver) {
        this.channel = channel;
        this.counted = counted;
        this.maxMessageBytes = maxMessageBytes;
        this.call = receiver.apply(this);
    }

    /** Begins to take what comes out of the pipeline. */
    void readFrom(ChannelPipeline pipeline) {
        pipeline.replace(WebSocket13FrameDecoder.class, null, new WebSocketFrameDecoder());
        pipeline.addLast(new IdleStateHandler((int) Limits.KEEPALIVE_AFTER.toSeconds(), 0, 0), this);
    }

    @Override
    public void request(int messages) {
        channel.eventLoop().execute(() -> {
            wanted += messages;
            deliver();
        });
    }

    @Override
    public ChannelFuture send(byte[] bytes) {
        return channel.writeAndFlush(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(bytes)));
    }

    /**
     * Ends the conversation, and tells the failure if there is one. The client has a minute to read what it was sent and to
     * close: if the server closed first, what is under way could be lost. Until the network has taken all, it counts.
     */
    @Override
    public ChannelFuture end(Optional<Failure> failure) {
        ChannelPromise sent = channel.newPromise();
        channel.eventLoop().execute(() -> endOnce(failure.map(WebConnection::text), sent));
        return sent;
    }

    /** Client and server may end the conversation at the same time, and a second close would break the protocol. */
    private void endOnce(Optional<String> failure, ChannelPromise sent) {
        if (ended) {
            sent.setSuccess();
            return;
        }
        ended = true;
        arrived.clear();
        message = ByteString.EMPTY;
        failure.ifPresent(text -> channel.write(new TextWebSocketFrame(text)));
        channel.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE), sent)
                .addListener(done -> counted.streamClosed(Status.OK));
        channel.read();
        closeAfter(channel, Limits.LONGEST_STALL, () -> true);
    }

    /** Closes a connection after some time, unless it is closed before or the condition does not hold then. */
    static void closeAfter(Channel connection, Duration time, BooleanSupplier condition) {
        Future<?> timeout = connection
                .eventLoop()
                .schedule(
                        () -> {
                            if (condition.getAsBoolean()) {
                                connection.close();
                            }
                        },
                        time.toMillis(),
                        TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(closed -> timeout.cancel(false));
    }

    private static String text(Failure failure) {
        try {
            return JSON.writeValueAsString(
                    new FailureMessage(failure.getReason(), failure.getMessage(), failure.getFactsMap()));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("texts are always JSON", e);
        }
    }

    @Override
    public void abort() {
        channel.close();
    }

    private void deliver() {
        while (wanted > 0 && !arrived.isEmpty()) {
            wanted--;
            call.onMessage(arrived.remove());
        }
        if (wanted > 0 || ended) {
            channel.read();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        deliver();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        if (!(read instanceof WebSocketFrameDecoder.Piece piece)) {
            ReferenceCountUtil.release(read);
            context.close();
        } else if (piece.kind() == WebSocketFrameDecoder.CLOSE) {
            close(context);
        } else if (!ended) {
            take(context, piece);
        }
    }

    private void take(ChannelHandlerContext context, WebSocketFrameDecoder.Piece piece) {
        switch (piece.kind()) {
            case WebSocketFrameDecoder.BINARY, WebSocketFrameDecoder.CONTINUATION -> add(piece);
            case WebSocketFrameDecoder.PING -> answer(context, piece.bytes());
            case WebSocketFrameDecoder.PONG -> {
                // It has shown that the client is there.
            }
            default -> call.refuse(FailureReason.REQUEST_INVALID.because("Send binary messages only."));
        }
    }

    private void close(ChannelHandlerContext context) {
        if (ended) {
            context.close();
        } else {
            call.onGone();
            end(Optional.empty()).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Answers a ping, unless the client reads nothing: then the answers would pile up. */
    private void answer(ChannelHandlerContext context, ByteString ping) {
        if (channel.isWritable()) {
            context.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(ping.asReadOnlyByteBuffer())));
        }
    }

    private void add(WebSocketFrameDecoder.Piece piece) {
        if (piece.remaining() > maxMessageBytes - message.size() - piece.bytes().size()) {
            call.refuse(tooLong());
            return;
        }
        counted.addWaitingBytes(piece.bytes().size());
        message = message.concat(piece.bytes());
        if (piece.last()) {
            arrived.add(message);
            message = ByteString.EMPTY;
        }
    }

    private MorphogenException tooLong() {
        return FailureReason.REQUEST_TOO_LARGE
                .because("The message is too long; the limit is " + maxMessageBytes + " bytes.")
                .with("limit", Integer.toString(maxMessageBytes));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (SHUTDOWN.equals(event)) {
            call.onShutdown();
        } else if (event instanceof IdleStateEvent silence) {
            if (silence.isFirst()) {
                context.writeAndFlush(new PingWebSocketFrame());
            } else if (wanted > 0 || ended) {
                context.close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        counted.streamClosed(Status.CANCELLED);
        call.onGone();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
