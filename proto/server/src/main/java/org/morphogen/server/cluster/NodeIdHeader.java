package org.morphogen.server.cluster;

import io.grpc.BindableService;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.MetadataUtils;
import org.morphogen.failure.FailureReason;

/**
 * Lets a probe name the node that it means. If a node's public address leads to another replica, lookups succeed until
 * that replica drops the chunks. Wallets never send this header.
 */
public final class NodeIdHeader {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("morphogen-node", Metadata.ASCII_STRING_MARSHALLER);

    private NodeIdHeader() {}

    public static ClientInterceptor naming(String nodeId) {
        Metadata headers = new Metadata();
        headers.put(HEADER, nodeId);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** Returns the service, which then refuses calls that name another node. */
    public static BindableService guarding(String nodeId, BindableService service) {
        ServerInterceptor check = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (headers.containsKey(HEADER) && !nodeId.equals(headers.get(HEADER))) {
                    throw FailureReason.REQUEST_INVALID.because("This address belongs to " + nodeId
                            + ". Give each node its own clients.advertise and web.advertise.");
                }
                return next.startCall(call, headers);
            }
        };
        return () -> ServerInterceptors.intercept(service, check);
    }
}
