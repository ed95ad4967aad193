package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.transport.Limits;

/**
 * A client's HTTP/2 connection, whose streams are routed one by one. It outlives its upstream connections, so a node's
 * restart ends no call to the coordinator.
 */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ClientLink extends Link {
    /** A client may ping this often within {@link #PING_WINDOW} while it is sent nothing. */
    static final int MAX_PINGS = 4;

    private static final Duration PING_WINDOW = Limits.KEEPALIVE_AFTER.dividedBy(2);

    private final Routes routes;
    private final Map<Routes.Backend, UpstreamLink> upstreams = new HashMap<>();
    private long ageTicks;
    private long idleTicks;
    private int pings;

    private ClientLink(LinkBuilder.Codec codec, ClientConnection client, Routes routes) {
        super(codec, client);
        this.routes = routes;
    }

    static ClientLink create(ClientConnection client, Routes routes) {
        return LinkBuilder.server(codec -> new ClientLink(codec, client, routes));
    }

    @Override
    void onEstablished() {
        client().established();
    }

    @Override
    void onRequest(LinkStream stream, Http2Headers headers, boolean isLast) {
        idleTicks = 0;
        String method = String.valueOf(headers.method());
        String path = String.valueOf(headers.path());
        String type = String.valueOf(headers.get(HttpHeaderNames.CONTENT_TYPE));
        if (method.equals("POST") && type.startsWith(ProxiedCall.CONTENT_TYPE)) {
            new ProxiedCall(stream, upstream(routes.backend(path))).start(headers, isLast);
            return;
        }
        Page page = routes.page(method, path);
        Http2Headers answer = new DefaultHttp2Headers().status(page.status().codeAsText());
        page.headers().forEach(answer::set);
        stream.send(answer, false);
        stream.send(page.body(method), true);
    }

    private UpstreamLink upstream(Routes.Backend backend) {
        UpstreamLink link = upstreams.get(backend);
        if (link == null || !link.takesCalls()) {
            link = UpstreamLink.connect(client(), backend, context().executor());
            upstreams.put(backend, link);
        }
        return link;
    }

    @Override
    void onPing() {
        if (++pings == MAX_PINGS + 1) {
            // gRPC's clients know this text, and ping less often after it.
            sendGoAway(connection().remote().lastStreamCreated(), Http2Error.ENHANCE_YOUR_CALM, "too_many_pings");
            context().channel().close();
        }
    }

    @Override
    void onSent() {
        pings = 0;
    }

    @Override
    void onTick() {
        if (++ageTicks % ticks(PING_WINDOW) == 0) {
            pings = 0;
        }
        idleTicks = connection().numActiveStreams() == 0 ? idleTicks + 1 : 0;
        if (idleTicks == ticks(Limits.IDLE)) {
            // A call that is already under way is still taken.
            sendGoAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, "max_idle");
        } else if (idleTicks >= ticks(Limits.IDLE.plus(Limits.KEEPALIVE_TIMEOUT))) {
            context().channel().close();
        }
    }

    private void sendGoAway(int lastStream, Http2Error error, String why) {
        ByteBuf text = ByteBufUtil.writeAscii(context().alloc(), why);
        goAway(context(), lastStream, error.code(), text, context().newPromise());
        flushSoon();
    }
}
