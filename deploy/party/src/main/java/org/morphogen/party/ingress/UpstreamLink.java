package org.morphogen.party.ingress;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.Optional;

/** The HTTP/2 connection that carries the calls of one client connection to the coordinator or the node. */
// A failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class UpstreamLink extends Link {
    private final Routes.Backend backend;
    /** Done once the upstream has sent its settings, or never will. Its value is whether anything listened. */
    private final Promise<Boolean> settled;

    private UpstreamLink(
            LinkBuilder.Codec codec, ClientConnection client, Routes.Backend backend, EventExecutor thread) {
        super(codec, client);
        this.backend = backend;
        this.settled = thread.newPromise();
    }

    static UpstreamLink connect(ClientConnection client, Routes.Backend backend, EventExecutor thread) {
        UpstreamLink link = LinkBuilder.client(codec -> new UpstreamLink(codec, client, backend, thread));
        Future<Channel> connected = client.connect(backend.ports().clients(), link);
        connected.addListener(_ -> {
            if (connected.isSuccess()) {
                connected.getNow().closeFuture().addListener(_ -> link.settled.trySuccess(true));
            } else {
                link.settled.setSuccess(false);
            }
        });
        return link;
    }

    /** Returns whether a new call may use this connection. After a GOAWAY, only running calls do. */
    boolean takesCalls() {
        return !settled.isDone()
                || (settled.getNow()
                        && context().channel().isActive()
                        && !connection().goAwayReceived());
    }

    /** Runs a step that holds some bytes once the connection is ready or has failed. Steps keep their order. */
    void whenSettled(int bytes, Runnable step) {
        if (settled.isDone()) {
            step.run();
        } else {
            client().holdUntil(settled, bytes);
            settled.addListener(_ -> step.run());
        }
    }

    /** Opens a stream once the connection has settled; empty if it takes none. */
    Optional<LinkStream> newStream() {
        if (!takesCalls()) {
            return Optional.empty();
        }
        try {
            int id = connection().local().incrementAndGetNextStreamId();
            return Optional.of(register(connection().local().createStream(id, false)));
        } catch (Http2Exception _) {
            return Optional.empty();
        }
    }

    /** Returns what a client is told whose call got no whole answer. */
    String failure() {
        return settled.getNow() ? backend.lost() : backend.notRunning();
    }

    @Override
    void onEstablished() {
        settled.trySuccess(true);
    }

    @Override
    void onTick() {
        if (connection().goAwayReceived() && connection().numActiveStreams() == 0) {
            context().close();
        }
    }
}
