package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.morphogen.transport.Limits;

/**
 * An HTTP/2 connection of the ingress, to a client or to an upstream. It hands frames to their {@link LinkStream}, and
 * closes when the other side answers no ping. Runs in the thread of its {@link ClientConnection}.
 */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class Link extends Http2ConnectionHandler {
    /** Timeouts are counted in ticks, so that no frame needs a timer. */
    static final Duration TICK = Duration.ofSeconds(5);

    private final ClientConnection client;
    private final Map<Integer, LinkStream> streams = new HashMap<>();
    private @Nullable ChannelHandlerContext context;
    private boolean established;
    private boolean flushPending;
    private long silentTicks;

    Link(LinkBuilder.Codec codec, ClientConnection client) {
        super(codec.decoder(), codec.encoder(), codec.settings());
        this.client = client;
        Events events = new Events();
        decoder().frameListener(events);
        connection().addListener(events);
    }

    /** Called when the other side has sent its first settings. */
    abstract void onEstablished();

    /** Called once a {@link #TICK}. */
    abstract void onTick();

    /** Called when the other side opens a stream, which only a client can. */
    void onRequest(LinkStream stream, Http2Headers headers, boolean isLast) {}

    void onPing() {}

    /** Called when the network has taken a frame of a stream. */
    void onSent() {}

    static long ticks(Duration time) {
        return time.dividedBy(TICK);
    }

    final ClientConnection client() {
        return client;
    }

    final ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    final LinkStream register(Http2Stream opened) {
        LinkStream stream = new LinkStream(this, opened);
        streams.put(opened.id(), stream);
        return stream;
    }

    /** Flushes once the thread has read all that has arrived, so that many frames share a system call. */
    final void flushSoon() {
        if (!flushPending) {
            flushPending = true;
            context().executor().execute(() -> {
                flushPending = false;
                context().channel().flush();
            });
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        super.handlerAdded(added);
        Future<?> ticking = added.executor()
                .scheduleWithFixedDelay(this::tick, TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
        added.channel().closeFuture().addListener(_ -> ticking.cancel(false));
    }

    private void tick() {
        silentTicks++;
        if (silentTicks >= ticks(Limits.KEEPALIVE_AFTER.plus(Limits.KEEPALIVE_TIMEOUT))) {
            context().close();
            return;
        }
        if (silentTicks == ticks(Limits.KEEPALIVE_AFTER)) {
            encoder().writePing(context(), false, 0, context().newPromise());
            flushSoon();
        }
        List.copyOf(streams.values()).forEach(LinkStream::tick);
        onTick();
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object bytes) throws Exception {
        silentTicks = 0;
        super.channelRead(from, bytes);
    }

    /** Ignores frames that crossed a reset. Netty would answer each with another, and then find those too many. */
    @Override
    protected void onStreamError(
            ChannelHandlerContext from, boolean outbound, Throwable cause, Http2Exception.StreamException error) {
        Http2Stream stream = connection().stream(error.streamId());
        boolean isClosed = stream == null || stream.state() == Http2Stream.State.CLOSED;
        if (!isClosed || error.error() != Http2Error.STREAM_CLOSED) {
            super.onStreamError(from, outbound, cause, error);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
            ClientConnection.closeAfter(cause, from.channel());
        } else {
            onError(from, false, cause);
        }
    }

    private final class Events extends Http2EventAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext from, Http2Settings settings) throws Http2Exception {
            if (!established) {
                established = true;
                int more = Limits.WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE;
                decoder().flowController().incrementWindowSize(connection().connectionStream(), more);
                onEstablished();
            }
        }

        /** Netty calls this form also for headers without a priority. */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext from,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean isLast) {
            LinkStream stream = streams.get(id);
            if (stream == null) {
                onRequest(register(connection().stream(id)), headers, isLast);
            } else {
                stream.receiver().ifPresent(receiver -> receiver.onHeaders(headers, isLast));
            }
        }

        /** Returns the bytes by which the stream's window opens at once. */
        @Override
        public int onDataRead(ChannelHandlerContext from, int id, ByteBuf data, int padding, boolean isLast) {
            // A slice would keep the whole buffer of the read, of which only these bytes are counted.
            int bytes = data.readableBytes();
            receiver(streams.get(id))
                    .ifPresent(to -> to.onData(from.alloc().buffer(bytes, bytes).writeBytes(data), isLast));
            return padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext from, int id, long code) {
            receiver(streams.get(id)).ifPresent(receiver -> receiver.onReset(code));
        }

        @Override
        public void onPingRead(ChannelHandlerContext from, long data) {
            onPing();
        }

        @Override
        public void onStreamClosed(Http2Stream closed) {
            receiver(streams.remove(closed.id())).ifPresent(LinkStream.Receiver::onClosed);
        }

        private static Optional<LinkStream.Receiver> receiver(@Nullable LinkStream stream) {
            return stream == null ? Optional.empty() : stream.receiver();
        }
    }
}
