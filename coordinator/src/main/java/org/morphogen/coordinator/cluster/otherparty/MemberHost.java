package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.ByteString;
import io.grpc.CallCredentials;
import io.grpc.Metadata;
import java.util.Optional;
import org.morphogen.transport.Endpoint;

/**
 * A host of the other party that has just answered, and may get tokens.
 *
 * @param tlsKey the key that the member has proved, if a removed machine has had its address
 */
public record MemberHost(Endpoint endpoint, Optional<ByteString> tlsKey) {
    /** Returns what adds these headers to a call, and fails one that would reach another machine. */
    public CallCredentials sending(Metadata headers) {
        return new KeyedHeaders(
                key -> Optional.of(headers).filter(_ -> tlsKey.orElse(key).equals(key)));
    }
}
