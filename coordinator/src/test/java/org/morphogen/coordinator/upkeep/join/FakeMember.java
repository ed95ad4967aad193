package org.morphogen.coordinator.upkeep.join;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.HostProof;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.DescribeJoinRequest;
import org.morphogen.protocol.v1.GetHostsRequest;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.HostServiceGrpc;
import org.morphogen.protocol.v1.HostStatement;
import org.morphogen.protocol.v1.JoinDescription;
import org.morphogen.protocol.v1.JoinServiceGrpc;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.protocol.v1.SignedHosts;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** A machine of the other party. It states what a test sets, and counts the calls that bring it a token. */
final class FakeMember implements AutoCloseable {
    final AtomicInteger tokens = new AtomicInteger();
    final Endpoint endpoint;
    volatile SignedHosts signed = SignedHosts.getDefaultInstance();
    volatile boolean isSilent;

    private final Server server;
    private KeyPair ca = newKeys();

    FakeMember(Path token) throws IOException {
        BindableService guarded = JoinToken.guarding(new Join(), token);
        ServerInterceptor counting = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                tokens.incrementAndGet();
                return next.startCall(call, headers);
            }
        };
        List<BindableService> services = List.of(new Hosts(), () -> ServerInterceptors.intercept(guarded, counting));
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), TlsSettings.NONE, services, List.of(), Thread::startVirtualThread)
                .start();
        endpoint = new Endpoint("127.0.0.1", server.getPort());
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Becomes a new machine at the same address. */
    void replace() {
        ca = newKeys();
    }

    PartyHost host() {
        return PartyHost.newBuilder()
                .setAddress(endpoint.toString())
                .setKey(ByteString.copyFrom(ca.getPublic().getEncoded()))
                .build();
    }

    static HostList list(List<FakeMember> members, PartyHost... removed) {
        return HostList.newBuilder()
                .addAllHosts(members.stream().map(FakeMember::host).toList())
                .addAllRemoved(List.of(removed))
                .build();
    }

    static void state(HostList list, FakeMember... speakers) {
        Stream.of(speakers).forEach(speaker -> speaker.state(list, ByteString.EMPTY));
    }

    void state(HostList list, ByteString tlsKey) {
        signed = HostProof.sign(
                HostStatement.newBuilder()
                        .setList(list)
                        .setAddress(endpoint.toString())
                        .setTlsKeySha256(tlsKey)
                        .build(),
                ca.getPrivate());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class Hosts extends HostServiceGrpc.HostServiceImplBase {
        @Override
        public void getHosts(GetHostsRequest request, StreamObserver<SignedHosts> reply) {
            if (isSilent) {
                throw FailureReason.UNAVAILABLE.because("The machine is off.");
            }
            reply.onNext(signed);
            reply.onCompleted();
        }
    }

    private static final class Join extends JoinServiceGrpc.JoinServiceImplBase {
        @Override
        public void describe(DescribeJoinRequest request, StreamObserver<JoinDescription> reply) {
            throw FailureReason.NOT_SERVING.because("This party serves nothing yet.");
        }
    }
}
