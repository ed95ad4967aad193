package org.morphogen.server.grpc;

import com.google.common.collect.Comparators;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.fairness.Peer;
import org.morphogen.transport.TokenFile;

/**
 * What a server knows of a client that is connected. Its certificate is checked again from time to time, when it expires, and when the
 * authorities change, so that a connection does not outlast the right to command. Thread-safe.
 */
public final class Connection {
    static final Attributes.Key<Connection> ATTRIBUTE = Attributes.Key.create("morphogen-connection");
    private static final Duration CHECKED_FOR = Duration.ofMinutes(1);

    private final Peer peer;
    private final List<X509Certificate> chain;
    private final ClientCertificateRoles members;
    private final Optional<TokenFile> token;
    private volatile Check last;

    private record Check(Caller caller, Optional<X509ExtendedTrustManager> authorities, Instant until) {}

    private Connection(
            Attributes attributes, ClientCertificateRoles members, Caller plainText, Optional<TokenFile> token) {
        @Nullable SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        this.members = members;
        this.token = token;
        this.chain = session == null ? List.of() : certificates(session);
        this.last = session == null ? new Check(plainText, Optional.empty(), Instant.MAX) : check();
        this.peer = Peer.of(
                CountedConnection.client(
                        attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                        attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                () -> !chain.isEmpty() && caller().isOneOf(Role.NODE, Role.COORDINATOR, Role.OPERATOR));
    }

    /**
     * Returns a gRPC filter that stores what is known of the client of every new connection in its attributes.
     *
     * @param plainText who calls if the server speaks plain text
     * @param token what that caller must send with each call
     */
    static ServerTransportFilter filter(ClientCertificateRoles members, Caller plainText, Optional<TokenFile> token) {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return attributes.toBuilder()
                        .set(ATTRIBUTE, new Connection(attributes, members, plainText, token))
                        .build();
            }
        };
    }

    /** Returns the attributes of a call by somebody of whom only the address is known. */
    public static Attributes ofStranger(SocketAddress local, SocketAddress remote) {
        Attributes known = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, local)
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, remote)
                .build();
        return known.toBuilder()
                .set(
                        ATTRIBUTE,
                        new Connection(
                                known, new ClientCertificateRoles(Optional.empty()), Caller.STRANGER, Optional.empty()))
                .build();
    }

    Peer peer() {
        return peer;
    }

    /** Returns who makes a call with this bearer token, which may be empty. */
    Caller caller(String sent) {
        return token.isEmpty() || token.get().matches(sent) ? caller() : Caller.WITHOUT_TOKEN;
    }

    private Caller caller() {
        Check check = last;
        if (Instant.now().isAfter(check.until()) || !check.authorities().equals(current())) {
            check = check();
            last = check;
        }
        return check.caller();
    }

    private Optional<X509ExtendedTrustManager> current() {
        return chain.isEmpty() ? Optional.empty() : members.current();
    }

    private Check check() {
        Optional<X509ExtendedTrustManager> authorities = current();
        Instant now = Instant.now();
        Instant until = chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .filter(now::isBefore)
                .reduce(now.plus(CHECKED_FOR), Comparators::min);
        return new Check(
                chain.isEmpty() ? Caller.STRANGER : ClientCertificateRoles.caller(chain, authorities),
                authorities,
                until);
    }

    static List<X509Certificate> certificates(SSLSession session) {
        try {
            Certificate[] sent = session.getPeerCertificates();
            return Arrays.stream(sent).map(X509Certificate.class::cast).toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }
}
