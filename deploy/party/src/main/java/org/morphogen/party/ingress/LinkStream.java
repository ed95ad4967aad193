package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import java.util.Optional;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.transport.Limits;

/** One stream of an {@linkplain Link HTTP/2 connection}. Anything sent after it ends is dropped. */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class LinkStream {
    private static final int HEADER_OVERHEAD_BYTES = 32;

    private final Link link;
    private final Http2Stream stream;
    private Optional<Receiver> receiver = Optional.empty();
    private int waitingFrames;
    private long stalledTicks;

    /** Takes what arrives on a stream. */
    interface Receiver {
        void onHeaders(Http2Headers headers, boolean isLast);

        /** Takes over the buffer. The sender's window stays smaller by it until {@link LinkStream#forward} is done. */
        void onData(ByteBuf data, boolean isLast);

        void onReset(long code);

        /** Called last, however the stream has ended. */
        void onClosed();
    }

    LinkStream(Link link, Http2Stream stream) {
        this.link = link;
        this.stream = stream;
    }

    void deliverTo(Receiver to) {
        receiver = Optional.of(to);
    }

    Optional<Receiver> receiver() {
        return receiver;
    }

    boolean canSend() {
        return stream.state().localSideOpen() && !stream.isResetSent();
    }

    void send(Http2Headers headers, boolean isLast) {
        if (canSend()) {
            ChannelPromise sent = track(bytesOf(headers), isLast);
            link.encoder().writeHeaders(link.context(), stream.id(), headers, 0, isLast, sent);
        }
    }

    /** Takes over the buffer. The future is done when the network has taken it, or it is dropped. */
    ChannelFuture send(ByteBuf data, boolean isLast) {
        if (!canSend()) {
            data.release();
            return link.context().newSucceededFuture();
        }
        ChannelPromise sent = track(data.readableBytes(), isLast);
        return link.encoder().writeData(link.context(), stream.id(), data, 0, isLast, sent);
    }

    /** Sends data that has arrived here on another stream, and only then lets its sender go on. */
    void forward(ByteBuf data, boolean isLast, LinkStream to) {
        int bytes = data.readableBytes();
        to.send(data, isLast).addListener(_ -> openWindow(bytes));
    }

    private void openWindow(int bytes) {
        try {
            if (link.decoder().flowController().consumeBytes(stream, bytes)) {
                link.flushSoon();
            }
        } catch (Http2Exception e) {
            link.onError(link.context(), true, e);
        }
    }

    /** Ends the stream, and drops what waits to be sent. Its place is free at once, as it is for the other side. */
    void reset(long code) {
        if (stream.state() != Http2Stream.State.CLOSED) {
            link.resetStream(link.context(), stream.id(), code, track(0, false));
            // Netty would close it only after the flush, and until then refuse the call that takes its place.
            stream.close();
        }
    }

    /** Resets the stream if the other side has taken nothing of what waits for too long. */
    void tick() {
        if (waitingFrames > 0 && ++stalledTicks > Link.ticks(Limits.LONGEST_STALL)) {
            RefusalCounters.count(Refusal.TIME);
            reset(Http2Error.CANCEL.code());
        }
    }

    /** Returns the promise of a frame that is about to be written, which counts as waiting until then. */
    private ChannelPromise track(int bytes, boolean isLast) {
        ChannelPromise sent = link.context().newPromise();
        waitingFrames++;
        link.client().holdUntil(sent, bytes);
        link.flushSoon();
        return sent.addListener(_ -> {
            waitingFrames--;
            stalledTicks = 0;
            link.onSent();
            boolean isAnswered = isLast && sent.isSuccess() && link.connection().isServer();
            if (isAnswered && stream.state().remoteSideOpen()) {
                // The answer is whole, so the rest of the request is not needed.
                reset(Http2Error.NO_ERROR.code());
            }
        });
    }

    /** Returns the size of headers as HTTP/2 counts it. */
    static int bytesOf(Http2Headers headers) {
        int bytes = 0;
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return bytes;
    }
}
