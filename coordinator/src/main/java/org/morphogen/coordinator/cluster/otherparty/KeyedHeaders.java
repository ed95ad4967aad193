package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.ByteString;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Chooses a call's headers by the TLS key of the connection that will carry it, since a channel may connect again, and
 * to another machine. Without headers, the call fails before any of it is sent.
 */
final class KeyedHeaders extends CallCredentials {
    private final Function<ByteString, Optional<Metadata>> headers;

    KeyedHeaders(Function<ByteString, Optional<Metadata>> headers) {
        this.headers = headers;
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
        headers.apply(HostProof.tlsKey(call.getTransportAttrs()))
                .ifPresentOrElse(
                        applier::apply,
                        () -> applier.fail(Status.UNAVAILABLE.withDescription(
                                "its certificate is not the one that the member has proved")));
    }
}
