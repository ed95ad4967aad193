package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslClientHelloHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.transport.Limits;

/** Begins TLS with the certificate that a client's first message asks for. Belongs to one connection. */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class TlsHandshake extends SslClientHelloHandler<Optional<ClientHello>> {
    private static final int MAX_HELLO_BYTES = 16 << 10;
    /** A TLS record with the fatal alert unrecognized_name. */
    private static final byte[] NO_CERTIFICATE = {21, 3, 3, 0, 2, 2, 112};

    private final ServerCertificates certificates;
    private final Routes routes;

    TlsHandshake(ServerCertificates certificates, Routes routes) {
        super(MAX_HELLO_BYTES);
        this.certificates = certificates;
        this.routes = routes;
    }

    @Override
    protected Future<Optional<ClientHello>> lookup(ChannelHandlerContext context, @Nullable ByteBuf message) {
        return context.executor()
                .newSucceededFuture(Optional.ofNullable(message).flatMap(ClientHello::parse));
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, Future<Optional<ClientHello>> parsed) {
        parsed.getNow()
                .filter(_ -> context.channel().isActive())
                .ifPresentOrElse(hello -> begin(context, hello), context::close);
    }

    private void begin(ChannelHandlerContext context, ClientHello hello) {
        Optional<SslContext> certificate =
                hello.isChallenge() ? certificates.challenge(hello.serverName()) : certificates.own();
        if (certificate.isEmpty()) {
            context.writeAndFlush(Unpooled.wrappedBuffer(NO_CERTIFICATE)).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        SslHandler tls = certificate.get().newHandler(context.alloc());
        tls.setHandshakeTimeoutMillis(Limits.HANDSHAKE.toMillis());

        if (hello.isChallenge()) {
            // The close waits until the handshake's last message has been written.
            tls.handshakeFuture().addListener(_ -> context.executor().execute(context.channel()::close));
        } else {
            context.pipeline().addAfter(context.name(), null, new HttpVersionDetector(routes));
        }
        context.pipeline().replace(this, null, tls);
    }
}
