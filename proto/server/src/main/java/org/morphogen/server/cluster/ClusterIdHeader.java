package org.morphogen.server.cluster;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The gRPC header {@code morphogen-cluster} of every control call, a call from a coordinator or node to a node of the
 * same party. It contains the caller's {@link ClusterId}.
 */
public final class ClusterIdHeader {
    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("morphogen-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private ClusterIdHeader() {}

    /** Returns an interceptor that adds the caller's cluster id to each call, if the caller knows it by then. */
    public static ClientInterceptor sending(Supplier<Optional<ClusterId>> cluster) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> answers, Metadata headers) {
                        cluster.get().ifPresent(id -> headers.put(KEY, id.hex()));
                        super.start(answers, headers);
                    }
                };
            }
        };
    }

    /** Returns the caller's cluster id from the headers of a call; empty if it is missing or invalid. */
    public static Optional<ClusterId> read(Metadata headers) {
        try {
            return Optional.ofNullable(headers.get(KEY)).map(ClusterId::new);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
