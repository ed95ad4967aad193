package org.morphogen.server.web;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.morphogen.transport.Limits;

/**
 * Makes a WebSocket of a new connection, or refuses it. The client has to ask for one in a single request, and to wait for the
 * party before it sends anything else. Belongs to one connection.
 */
// A failed write closes the channel, which channelInactive or a timeout handles.
@SuppressWarnings("FutureReturnValueIgnored")
final class WebHandshake extends ChannelInboundHandlerAdapter {
    private static final String SUBPROTOCOL = "morphogen";
    private static final String SHARED = "morphogen.shared";
    private static final String TOKEN = "token.";
    private static final String VERSION = "13";

    private final List<String> origins;
    private final WebCalls calls;
    private boolean asked;
    private boolean done;

    private record Refusal(HttpResponseStatus status, String why) {}

    /** @param origins sites whose pages may ask; all if empty */
    WebHandshake(List<String> origins, WebCalls calls) {
        this.origins = origins;
        this.calls = calls;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        WebConnection.closeAfter(context.channel(), Limits.HANDSHAKE, () -> !done);
        context.read();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (!asked) {
            context.read();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (asked || !(message instanceof FullHttpRequest request)) {
                context.close();
                return;
            }
            asked = true;
            Optional<Refusal> refusal = refusal(request);
            if (refusal.isPresent()) {
                refuse(context, refusal.get());
            } else {
                accept(context, request);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    private Optional<Refusal> refusal(FullHttpRequest request) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
        if (request.decoderResult().isFailure()) {
            return Optional.of(new Refusal(HttpResponseStatus.BAD_REQUEST, "Malformed HTTP request."));
        }
        if (!calls.has(method(request))) {
            return Optional.of(new Refusal(
                    HttpResponseStatus.NOT_FOUND,
                    "This call is not available to browsers here; see docs/protocol/services.md."));
        }
        if (!origin.isEmpty() && !origins.isEmpty() && !origins.contains(origin)) {
            return Optional.of(new Refusal(
                    HttpResponseStatus.FORBIDDEN,
                    "This party does not allow requests from this origin; ask its operator."));
        }
        if (!VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))
                || !offered(request).contains(SUBPROTOCOL)) {
            return Optional.of(new Refusal(
                    HttpResponseStatus.BAD_REQUEST,
                    "Open a WebSocket, and offer the subprotocol '" + SUBPROTOCOL + "'."));
        }
        return Optional.empty();
    }

    private static String method(FullHttpRequest request) {
        return request.uri().substring(Math.min(1, request.uri().length()));
    }

    private static List<String> offered(FullHttpRequest request) {
        return Arrays.stream(request.headers()
                        .get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, "")
                        .split(","))
                .map(String::strip)
                .toList();
    }

    /** Returns the client's token, which a web page can send in no other header. */
    private static Optional<String> token(FullHttpRequest request) {
        try {
            return offered(request).stream()
                    .filter(offer -> offer.startsWith(TOKEN))
                    .findFirst()
                    .map(offer -> Base64.getUrlDecoder().decode(offer.substring(TOKEN.length())))
                    .map(bytes -> new String(bytes, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void refuse(ChannelHandlerContext context, Refusal refusal) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, refusal.status(), ByteBufUtil.writeUtf8(context.alloc(), refusal.why() + "\n"));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void accept(ChannelHandlerContext context, FullHttpRequest request) {
        String method = method(request);
        Optional<String> token = token(request);
        boolean isShared = offered(request).contains(SHARED) && calls.mayShare(method);
        // Extensions are off, compression too: the length of a compressed message tells something of its content.
        new WebSocketServerHandshaker13("", SUBPROTOCOL, false, Limits.MAX_REQUEST_BYTES)
                .handshake(context.channel(), request)
                .addListener(sent -> {
                    done = true;
                    if (sent.isSuccess()) {
                        begin(context, method, token, isShared);
                    } else {
                        context.close();
                    }
                });
    }

    private void begin(ChannelHandlerContext context, String method, Optional<String> token, boolean isShared) {
        Channel channel = context.channel();
        channel.writeAndFlush(
                new TextWebSocketFrame("{\"party\":" + calls.party() + (isShared ? ",\"shared\":true}" : "}")));
        WebConnection connection = isShared ? calls.shared(channel, token) : calls.single(channel, method, token);
        connection.readFrom(channel.pipeline());
        channel.pipeline().remove(this);
    }
}
