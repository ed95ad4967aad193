package org.morphogen.transport;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.lang.ref.WeakReference;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Leaves the server of one channel once its certificate has expired, or its CA is no longer trusted. TLS checks that only in
 * the handshake, and a connection can last for months. Thread-safe.
 */
final class ServerRecheck implements ClientInterceptor {
    /** Channels that are shut down, or that nobody uses any more, drop out. */
    private static final Map<ServerRecheck, WeakReference<ManagedChannel>> CHANNELS = new ConcurrentHashMap<>();

    private static final Status DISTRUSTED = Status.UNAVAILABLE.withDescription(
            "its certificate has expired, or its CA is no longer among those in tls.trusted");

    private final TrustedCas trusted;
    private final Map<Call, SSLSession> open = new ConcurrentHashMap<>();

    /** Of the newest call. Its connection may outlast it. */
    private volatile Optional<SSLSession> last = Optional.empty();

    ServerRecheck(TrustedCas trusted) {
        this.trusted = trusted;
    }

    /** Begins to check the channel that has this interceptor, and returns it. */
    ManagedChannel watch(ManagedChannel channel) {
        CHANNELS.put(this, new WeakReference<>(channel));
        return channel;
    }

    static void checkAll() {
        CHANNELS.forEach((recheck, reference) -> {
            ManagedChannel channel = reference.get();
            if (channel == null || channel.isTerminated()) {
                CHANNELS.remove(recheck);
            } else {
                recheck.check(channel);
            }
        });
    }

    private void check(ManagedChannel channel) {
        Set<SSLSession> distrusted = Stream.concat(last.stream(), open.values().stream())
                .distinct()
                .filter(session -> !isTrusted(session))
                .collect(Collectors.toSet());
        if (!distrusted.isEmpty()) {
            // This comes first, so that a call that is tried again needs a new handshake.
            channel.enterIdle();
            last = Optional.empty();
            open.forEach((call, session) -> {
                if (distrusted.contains(session)) {
                    call.abandon();
                }
            });
        }
    }

    private boolean isTrusted(SSLSession session) {
        try {
            trusted.checkServerTrusted(
                    Arrays.stream(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toArray(X509Certificate[]::new),
                    "UNKNOWN");
            return true;
        } catch (CertificateException | SSLPeerUnverifiedException e) {
            return false;
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new Call().open(method, options, next);
    }

    /** Has a context of its own, since only that lets another thread cancel a call. Its listener runs in the caller's. */
    private final class Call extends ClientStreamTracer.Factory {
        private final Context callers = Context.current();
        private final Context.CancellableContext context = callers.withCancellation();
        private volatile boolean abandoned;

        <Q, A> ClientCall<Q, A> open(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            Context before = context.attach();
            try {
                return new SimpleForwardingClientCall<>(next.newCall(method, options.withStreamTracerFactory(this))) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        super.start(inCallersContext(listener), headers);
                    }
                };
            } finally {
                context.detach(before);
            }
        }

        /** Unlike a listener, a tracer also hears of the end of a blocking call whose answers nobody reads. */
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sent) {
                    SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
                    if (session != null) {
                        last = Optional.of(session);
                        open.put(Call.this, session);
                    }
                }

                @Override
                public void streamClosed(Status status) {
                    open.remove(Call.this);
                }
            };
        }

        void abandon() {
            abandoned = true;
            context.cancel(null);
        }

        private <A> ClientCall.Listener<A> inCallersContext(ClientCall.Listener<A> listener) {
            return new ClientCall.Listener<>() {
                @Override
                public void onHeaders(Metadata headers) {
                    callers.run(() -> listener.onHeaders(headers));
                }

                @Override
                public void onMessage(A message) {
                    callers.run(() -> listener.onMessage(message));
                }

                @Override
                public void onReady() {
                    callers.run(listener::onReady);
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    callers.run(() -> listener.onClose(abandoned ? DISTRUSTED : status, trailers));
                }
            };
        }
    }
}
