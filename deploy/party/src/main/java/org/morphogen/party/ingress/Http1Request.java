package org.morphogen.party.ingress;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.Future;
import org.morphogen.transport.Limits;

/** Takes the one request of an HTTP/1.1 connection: passes a WebSocket on, or answers with a page and closes. */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http1Request extends SimpleChannelInboundHandler<HttpObject> {
    private static final int MAX_LINE_BYTES = 1 << 10;

    private final ClientConnection client;
    private final Routes routes;
    private boolean asked;

    Http1Request(ClientConnection client, Routes routes) {
        this.client = client;
        this.routes = routes;
    }

    /** Returns the handler that must stand before this one. */
    static HttpServerCodec codec() {
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(Limits.MAX_METADATA_BYTES));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (!(part instanceof HttpRequest request)) {
            return;
        }
        if (asked) {
            context.close();
            return;
        }
        asked = true;
        if (request.decoderResult().isFailure()) {
            answer(
                    context,
                    request,
                    Page.text(HttpResponseStatus.BAD_REQUEST, "The request is malformed or too long."));
        } else if (isWebSocket(request)) {
            passOn(context, request);
        } else {
            answer(context, request, routes.page(request.method().name(), request.uri()));
        }
    }

    private static boolean isWebSocket(HttpRequest request) {
        return request.method().equals(HttpMethod.GET)
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
                && HttpUtil.getContentLength(request, 0L) == 0
                && !request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
                && !request.headers().contains(HttpHeaderNames.EXPECT);
    }

    private void passOn(ChannelHandlerContext context, HttpRequest request) {
        Routes.Backend backend = routes.backend(request.uri());
        Future<Channel> connected = client.connect(backend.ports().web(), new Tunnel(client, context.channel()));
        connected.addListener(_ -> {
            if (!connected.isSuccess()) {
                answer(context, request, Page.text(HttpResponseStatus.SERVICE_UNAVAILABLE, backend.notRunning()));
            } else if (context.channel().isActive()) {
                beginTunnel(context.pipeline(), connected.getNow(), request);
            }
        });
    }

    /** The upstream answers the request itself, and closes if it refuses. */
    private void beginTunnel(ChannelPipeline pipeline, Channel upstream, HttpRequest request) {
        HttpRequestEncoder encoder = new HttpRequestEncoder();
        upstream.pipeline().addLast(encoder);
        upstream.writeAndFlush(request).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        upstream.pipeline().remove(encoder);
        pipeline.replace(this, null, new Tunnel(client, upstream));
        pipeline.remove(HttpServerCodec.class);
        client.established();
    }

    private static void answer(ChannelHandlerContext context, HttpRequest request, Page page) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, page.status(), page.body(request.method().name()));
        page.headers().forEach(response.headers()::set);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
