package org.morphogen.transport;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.internal.tcnative.SSL;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.morphogen.failure.FailureReason;

/** Builds all of Netty's TLS contexts. */
public final class SslContexts {
    private SslContexts() {}

    /**
     * Lets no connection resume an earlier session: a client would not check the server's certificate again, and a server
     * could link a client's connections. Fails with SETTINGS_INVALID.
     */
    public static SslContext withoutSessions(SslContextBuilder builder) {
        SslContext context = build(builder);
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            sessions.setSessionCacheEnabled(false);
        }
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                if (isServer() && engine instanceof ReferenceCountedOpenSslEngine boringSsl) {
                    // Netty turns tickets on for each engine, and TLS 1.3 resumes by them without a session cache.
                    SSL.setOptions(boringSsl.sslPointer(), SSL.SSL_OP_NO_TICKET);
                }
            }
        };
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("tls: the PEM files do not make a TLS identity: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }
}
