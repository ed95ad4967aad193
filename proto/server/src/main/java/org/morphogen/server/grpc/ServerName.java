package org.morphogen.server.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the server's certificate carries the expected name. TLS itself checks only the address, which
 * several processes may share. Thread-safe.
 */
public final class ServerName implements ClientInterceptor {
    private static final Integer DNS_NAME = 2;

    private final String name;
    private final BooleanSupplier required;
    private volatile String other = "";

    /**
     * Creates the check for one channel.
     *
     * @param name common name or DNS name that the server's certificate should have
     * @param required whether calls fail if it has not; asked for each of them
     */
    public ServerName(String name, BooleanSupplier required) {
        this.name = name;
        this.required = required;
    }

    /**
     * Returns the subject of the certificate that the server showed last, if it does not have the name. Otherwise empty, and
     * for plain text too.
     */
    public String other() {
        return other;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> answer, Metadata headers) {
                super.start(new Checked<>(answer, this), headers);
            }
        };
    }

    /** Whether a certificate has this name. */
    static boolean names(X509Certificate certificate, String name) {
        return hasCommonName(certificate, name) || hasDnsName(certificate, name);
    }

    private static boolean hasCommonName(X509Certificate certificate, String name) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .anyMatch(part -> part.getType().equalsIgnoreCase("CN")
                                    && part.getValue().equals(name));
        } catch (InvalidNameException e) {
            return false;
        }
    }

    private static boolean hasDnsName(X509Certificate certificate, String name) {
        try {
            return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
                    .flatMap(names -> names.stream())
                    .anyMatch(List.of(DNS_NAME, name)::equals);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    private static Optional<X509Certificate> certificate(@Nullable SSLSession session) {
        try {
            return session == null ? Optional.empty() : Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    /** Passes the answer on, unless it comes from another server. */
    private final class Checked<A> extends SimpleForwardingClientCallListener<A> {
        private final ClientCall<?, A> call;
        private Optional<String> shown = Optional.empty();
        private boolean refused;

        Checked(ClientCall.Listener<A> answer, ClientCall<?, A> call) {
            super(answer);
            this.call = call;
        }

        private void check() {
            shown = certificate(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                    .filter(certificate -> !names(certificate, name))
                    .map(certificate -> certificate.getSubjectX500Principal().getName());
            refused = shown.isPresent() && required.getAsBoolean();
        }

        @Override
        public void onHeaders(Metadata headers) {
            check();
            if (refused) {
                call.cancel("certificate name mismatch", null);
            } else {
                super.onHeaders(headers);
            }
        }

        @Override
        public void onMessage(A message) {
            if (!refused) {
                super.onMessage(message);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (shown.isEmpty()) {
                // A server that fails a call at once sends no headers.
                check();
            }
            other = shown.orElse("");
            super.onClose(
                    refused
                            ? Status.UNAVAILABLE.withDescription(
                                    "its certificate does not name it: it was issued to " + shown.orElseThrow())
                            : status,
                    trailers);
        }
    }
}
