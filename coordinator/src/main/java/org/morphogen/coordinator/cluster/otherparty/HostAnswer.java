package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.GetHostsRequest;
import org.morphogen.protocol.v1.HostServiceGrpc;
import org.morphogen.protocol.v1.HostStatement;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.protocol.v1.SignedHosts;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;

/**
 * What a host has said of its party's machines. The statement is empty if it is no member, or its release makes none.
 *
 * @param tlsKey that of the server that has answered
 */
public record HostAnswer(SignedHosts signed, HostStatement statement, ByteString tlsKey) {
    /** Leaves a caller that waits for this half of its own deadline. */
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private static final int MAX_BYTES = 128 << 10;

    /** Fails with a MorphogenException. */
    public static HostAnswer of(Endpoint host, PartyDialer dialer) {
        AtomicReference<ByteString> tlsKey = new AtomicReference<>(ByteString.EMPTY);
        ManagedChannel channel = dialer.channel(host, Thread::startVirtualThread);
        SignedHosts signed = SignedHosts.getDefaultInstance();
        try {
            signed = HostServiceGrpc.newBlockingStub(channel)
                    .withCallCredentials(new KeyedHeaders(key -> {
                        tlsKey.set(key);
                        return Optional.of(new Metadata());
                    }))
                    .withMaxInboundMessageSize(MAX_BYTES)
                    .withDeadlineAfter(dialer.route().stretched(DEADLINE))
                    .getHosts(GetHostsRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
                throw FailureCodec.fromStatus(host.toString(), e);
            }
        } finally {
            channel.shutdownNow();
        }
        try {
            return new HostAnswer(
                    signed, HostStatement.parseFrom(signed.getStatement()), Objects.requireNonNull(tlsKey.get()));
        } catch (InvalidProtocolBufferException e) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because(host + " sent an invalid list of hosts.")
                    .causedBy(e);
        }
    }

    /** Whether it was this member that has answered, and no machine between. */
    boolean proves(PartyHost member) {
        return HostProof.isSignedBy(signed, member.getKey())
                && statement.getAddress().equals(member.getAddress())
                && statement.getTlsKeySha256().equals(tlsKey);
    }
}
