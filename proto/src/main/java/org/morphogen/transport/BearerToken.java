package org.morphogen.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.function.Supplier;

/** The header in which a client sends its token. */
public final class BearerToken {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String SCHEME = "Bearer ";

    private BearerToken() {}

    /** Returns the token of a call; empty if it has none. */
    public static Optional<String> of(Metadata headers) {
        return Optional.ofNullable(headers.get(HEADER))
                .filter(sent -> sent.startsWith(SCHEME))
                .map(sent -> sent.substring(SCHEME.length()));
    }

    public static void put(Metadata headers, String token) {
        headers.put(HEADER, SCHEME + token);
    }

    /** Returns what sends a client's token with each call. */
    static ClientInterceptor sending(Supplier<String> token) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> answer, Metadata headers) {
                        put(headers, token.get());
                        super.start(answer, headers);
                    }
                };
            }
        };
    }
}
