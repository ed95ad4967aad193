package org.morphogen.transport;

import com.google.common.base.Throwables;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.internal.tcnative.SSL;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.morphogen.failure.FailureReason;

/** Builds all of Netty's TLS contexts. */
public final class SslContexts {
    static {
        if (!OpenSsl.isAvailable()) {
            System.getLogger(SslContexts.class.getName())
                    .log(System.Logger.Level.WARNING, withoutBoringSsl(OpenSsl.unavailabilityCause()));
        }
    }

    private SslContexts() {}

    /** Netty tries several files, and keeps each one's failure as a suppressed exception. */
    private static String withoutBoringSsl(Throwable failure) {
        Matcher missing = Pattern.compile(" (lib[^ /]+): cannot open shared object")
                .matcher(Throwables.getStackTraceAsString(failure));
        return "BoringSSL cannot be loaded"
                + (missing.find()
                        ? " without " + missing.group(1) + "; install that library."
                        : " (" + failure.getMessage()
                                + "); java.io.tmpdir must be writable and allow running programs.")
                + " Java's own TLS is used, which is slower and resumes sessions, so a server can link a client's connections.";
    }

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
                    .because("tls: the PEM files do not form a valid TLS identity: " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }
}
