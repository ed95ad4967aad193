package org.morphogen.party.ingress;

import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.function.Function;
import org.morphogen.transport.Limits;

/** Sets up Netty's HTTP/2 with the {@link Limits}, and without a frame log. */
final class LinkBuilder<L extends Link> extends AbstractHttp2ConnectionHandlerBuilder<L, LinkBuilder<L>> {
    /** The most of one answer that waits in the ingress. Loopback needs no larger window. */
    static final int ANSWER_WINDOW_BYTES = 256 << 10;

    private static final int MAX_UNREAD_CONTROL_FRAMES = 128;

    private final Function<Codec, L> constructor;

    record Codec(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {}

    private LinkBuilder(Function<Codec, L> constructor) {
        this.constructor = constructor;
    }

    static <L extends Link> L server(Function<Codec, L> constructor) {
        Http2Settings settings = new Http2Settings()
                .maxConcurrentStreams(Limits.MAX_CALLS_PER_CONNECTION)
                .initialWindowSize(Limits.WINDOW_BYTES);
        return new LinkBuilder<>(constructor)
                .decoderEnforceMaxRstFramesPerWindow(Limits.MAX_RESETS, (int) Limits.RESET_WINDOW.toSeconds())
                .link(new DefaultHttp2Connection(true), settings);
    }

    static <L extends Link> L client(Function<Codec, L> constructor) {
        Http2Settings settings = new Http2Settings().pushEnabled(false).initialWindowSize(ANSWER_WINDOW_BYTES);
        return new LinkBuilder<>(constructor)
                .decoderEnforceMaxRstFramesPerWindow(0, 0)
                .link(new DefaultHttp2Connection(false), settings);
    }

    private L link(Http2Connection connection, Http2Settings settings) {
        // The connection's window refills by itself, so that a stream that is not read holds up no other.
        connection
                .local()
                .flowController(new DefaultHttp2LocalFlowController(
                        connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        return connection(connection)
                .initialSettings(settings.maxHeaderListSize(Limits.MAX_METADATA_BYTES))
                // No header is indexed, since the other side would choose the size of the table.
                .headerSensitivityDetector(Http2HeadersEncoder.ALWAYS_SENSITIVE)
                .encoderEnforceMaxQueuedControlFrames(MAX_UNREAD_CONTROL_FRAMES)
                .gracefulShutdownTimeoutMillis(0)
                .build();
    }

    @Override
    protected L build(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
        return constructor.apply(new Codec(decoder, encoder, settings));
    }
}
