package org.morphogen.transport;

import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.morphogen.failure.FailureReason;

/** What channels and servers share in setting up TLS. All failures are SETTINGS_INVALID. */
public final class TlsContexts {
    private TlsContexts() {}

    public static void requireLoopback(Endpoint endpoint) {
        if (!endpoint.isLoopback()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(endpoint + " is not a loopback address, and plain text may not leave the machine: set tls"
                            + " (certificate, privateKey, trusted), or use 127.0.0.1.")
                    .with("endpoint", endpoint.toString());
        }
    }

    /**
     * Lets no connection continue an earlier session: a client would not check the server's certificate again, and a server
     * would keep the certificates of strangers.
     */
    public static SslContext withoutSessions(SslContext context) {
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            sessions.setSessionCacheEnabled(false);
        }
        return context;
    }

    public static Optional<Identity> identity(TlsSettings tls, Runnable whenChanged) {
        return tls.certificate()
                .flatMap(certificate -> tls.privateKey()
                        .map(key -> new Identity("tls.", certificate, key, tls.passphraseFile(), whenChanged)));
    }

    public static SslContext context(ContextBuilding building) {
        try {
            return building.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("tls: the PEM files do not make a TLS identity: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    @FunctionalInterface
    public interface ContextBuilding {
        SslContext build() throws SSLException;
    }
}
