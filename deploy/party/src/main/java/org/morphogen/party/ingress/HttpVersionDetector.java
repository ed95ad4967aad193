package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Tells HTTP/2 from HTTP/1.1 by a client's first bytes, which works with and without TLS. Belongs to one connection. */
final class HttpVersionDetector extends ByteToMessageDecoder {
    private static final String HTTP2_START = "PRI ";

    private final Routes routes;

    HttpVersionDetector(Routes routes) {
        this.routes = routes;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> decoded) {
        if (bytes.readableBytes() < HTTP2_START.length()) {
            return;
        }
        ChannelPipeline pipeline = context.pipeline();
        ClientConnection client = pipeline.get(ClientConnection.class);
        if (HTTP2_START.equals(bytes.toString(bytes.readerIndex(), HTTP2_START.length(), StandardCharsets.US_ASCII))) {
            pipeline.addAfter(context.name(), null, ClientLink.create(client, routes));
        } else {
            pipeline.addAfter(context.name(), null, new Http1Request(client, routes));
            pipeline.addAfter(context.name(), null, Http1Request.codec());
        }
        pipeline.remove(this);
    }
}
