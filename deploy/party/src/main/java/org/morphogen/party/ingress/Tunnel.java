package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.WriteTimeoutHandler;
import org.morphogen.transport.Limits;

/**
 * One end of a WebSocket that is passed on: copies what its connection reads to the other one, no faster than that
 * takes it. The upstream checks the frames, and pings the client.
 */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class Tunnel extends ChannelInboundHandlerAdapter {
    private final ClientConnection client;
    private final Channel other;

    Tunnel(ClientConnection client, Channel other) {
        this.client = client;
        this.other = other;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline()
                .addBefore(context.name(), null, new WriteTimeoutHandler((int) Limits.LONGEST_STALL.toSeconds()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int heldBytes = ((ByteBuf) message).capacity();
        client.holdUntil(other.write(message), heldBytes);
        if (!other.isWritable()) {
            context.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            other.config().setAutoRead(true);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ClientConnection.closeAfter(cause, context.channel());
    }
}
