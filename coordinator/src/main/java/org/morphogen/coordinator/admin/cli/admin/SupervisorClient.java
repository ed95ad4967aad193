package org.morphogen.coordinator.admin.cli.admin;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Function;
import org.morphogen.failure.FailureCodec;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Sends an operator's requests to the supervisor of a member. Each call ends within {@code timeout}. */
record SupervisorClient(Endpoint supervisor, TlsSettings tls, Duration timeout) {

    <T> T ask(Function<MemberServiceGrpc.MemberServiceBlockingStub, T> question) {
        ManagedChannel channel = GrpcChannels.channel(supervisor, tls, Thread::startVirtualThread);
        try {
            return question.apply(MemberServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout));
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("The party at " + supervisor, e);
        } finally {
            channel.shutdownNow();
        }
    }
}
