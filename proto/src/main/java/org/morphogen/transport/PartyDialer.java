package org.morphogen.transport;

import io.grpc.ManagedChannel;
import java.util.Optional;
import java.util.concurrent.Executor;

/** How one client connects to the processes of one party. All these connections may share a Tor circuit. */
public record PartyDialer(TrustSettings trust, Route route, ByteCounter bytes) {
    /** For a party on this machine. */
    public static final PartyDialer LOOPBACK = new PartyDialer(TrustSettings.NONE, Route.DIRECT);

    public PartyDialer(TrustSettings trust, Route route) {
        this(trust, route, new ByteCounter());
    }

    /** Returns a dialer whose connections share no circuit with those of any other. */
    public static PartyDialer isolated(TrustSettings trust, Optional<SocksProxy> proxy) {
        return new PartyDialer(trust, Route.isolated(proxy));
    }

    /** Returns a channel that connects when first used; fails as {@link GrpcChannels} says. */
    public ManagedChannel channel(Endpoint to, Executor executor) {
        return GrpcChannels.channel(to, this, executor);
    }
}
