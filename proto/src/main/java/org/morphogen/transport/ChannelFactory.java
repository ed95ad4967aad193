package org.morphogen.transport;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.Executor;

/** Opens channels on the plain Netty or on gRPC's shaded one. */
interface ChannelFactory {
    ManagedChannel open(
            Endpoint to,
            TlsSettings tls,
            Route route,
            Executor executor,
            List<ClientInterceptor> interceptors,
            int windowBytes);

    /** Fails with SETTINGS_INVALID unless these files make a TLS context. */
    void check(TlsSettings tls);
}
