package org.morphogen.server.web;

import io.netty.channel.ChannelFuture;
import java.util.Optional;
import org.morphogen.protocol.v1.Failure;

/** Carries one call: a WebSocket, or a part of one. Thread-safe. */
interface CallTransport {
    /** Lets the client send this many messages more. */
    void request(int messages);

    /** Sends a message; the future is done when the network has taken it. */
    ChannelFuture send(byte[] message);

    /** Ends the call after its messages; the future is done when the network has taken all. */
    ChannelFuture end(Optional<Failure> failure);

    /** Ends the call at once, and frees what waits to be sent. */
    void abort();
}
