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
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.Role;
import org.morphogen.transport.TlsSettings;

/**
 * Ends calls to a server whose certificate is not that of one of this party's nodes. TLS itself accepts every CA in
 * {@code tls.trusted}, which may be more than those in {@code tls.members}. Thread-safe.
 */
public final class NodeCertificateCheck implements ClientInterceptor {
    private final boolean isPlainText;
    private final ClientCertificateRoles members;

    public NodeCertificateCheck(TlsSettings tls) {
        this.isPlainText = tls.isEmpty();
        this.members = new ClientCertificateRoles(tls.members());
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Checked<>(listener, this), headers);
            }
        };
    }

    private boolean isNode(@Nullable SSLSession session) {
        List<X509Certificate> chain = session == null ? List.of() : Connection.certificates(session);
        return !chain.isEmpty()
                && ClientCertificateRoles.caller(chain, members.current()).isOneOf(Role.NODE);
    }

    /** Passes on neither the headers nor the messages of another server. */
    private final class Checked<A> extends SimpleForwardingClientCallListener<A> {
        private final ClientCall<?, A> call;
        private boolean accepted;

        Checked(ClientCall.Listener<A> listener, ClientCall<?, A> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            accepted = isPlainText || isNode(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            if (accepted) {
                super.onHeaders(headers);
            } else {
                call.cancel("its certificate is not that of a node, by this node's tls.members", null);
            }
        }

        @Override
        public void onMessage(A message) {
            if (accepted) {
                super.onMessage(message);
            }
        }
    }
}
