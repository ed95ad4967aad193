package org.morphogen.party.ingress;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import org.jspecify.annotations.Nullable;

/** A gRPC call that is passed on: joins a client's stream to one of an upstream, and reads no message. */
final class ProxiedCall {
    static final String CONTENT_TYPE = "application/grpc";

    private final LinkStream client;
    private final UpstreamLink link;
    private @Nullable LinkStream upstream;
    private boolean answerBegun;
    private boolean answerEnded;

    ProxiedCall(LinkStream client, UpstreamLink link) {
        this.client = client;
        this.link = link;
    }

    void start(Http2Headers request, boolean isLast) {
        Request receiver = new Request();
        client.deliverTo(receiver);
        link.whenSettled(0, this::openUpstream);
        receiver.onHeaders(request, isLast);
    }

    private void openUpstream() {
        if (!client.canSend()) {
            return;
        }
        upstream = link.newStream().orElse(null);
        if (upstream == null) {
            fail();
        } else {
            upstream.deliverTo(new Answer(upstream));
        }
    }

    /** Ends the call with UNAVAILABLE, after what has come of the answer. */
    private void fail() {
        Http2Headers trailers = new DefaultHttp2Headers();
        if (!answerBegun) {
            trailers.status(HttpResponseStatus.OK.codeAsText()).set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
        }
        trailers.setInt("grpc-status", Status.Code.UNAVAILABLE.value()).set("grpc-message", link.failure());
        client.send(trailers, true);
    }

    private final class Request implements LinkStream.Receiver {
        @Override
        public void onHeaders(Http2Headers headers, boolean isLast) {
            link.whenSettled(LinkStream.bytesOf(headers), () -> {
                if (upstream != null) {
                    upstream.send(headers, isLast);
                }
            });
        }

        @Override
        public void onData(ByteBuf data, boolean isLast) {
            link.whenSettled(data.readableBytes(), () -> {
                if (upstream == null) {
                    data.release();
                } else {
                    client.forward(data, isLast, upstream);
                }
            });
        }

        @Override
        public void onReset(long code) {
            // The stream closes next, which cancels the call whatever the code.
        }

        @Override
        public void onClosed() {
            if (upstream != null && (!answerEnded || upstream.canSend())) {
                upstream.reset(Http2Error.CANCEL.code());
            }
        }
    }

    private final class Answer implements LinkStream.Receiver {
        private final LinkStream from;

        Answer(LinkStream from) {
            this.from = from;
        }

        @Override
        public void onHeaders(Http2Headers headers, boolean isLast) {
            answerBegun = true;
            answerEnded = isLast;
            client.send(headers, isLast);
        }

        @Override
        public void onData(ByteBuf data, boolean isLast) {
            answerEnded = isLast;
            from.forward(data, isLast, client);
        }

        /** A reset after a whole answer only stops the request, and must not drop what the client has yet to read. */
        @Override
        public void onReset(long code) {
            if (!answerEnded) {
                upstream = null;
                client.reset(code);
            }
        }

        @Override
        public void onClosed() {
            if (!answerEnded) {
                fail();
            }
        }
    }
}
