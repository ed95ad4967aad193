package org.morphogen.coordinator.admin.cli.admin;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Function;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.MemberServiceGrpc;
import org.morphogen.protocol.v1.RemoveResponse;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Sends an operator's requests to the supervisor of a member. Each call ends within {@code timeout}. */
record SupervisorClient(Endpoint supervisor, TlsSettings tls, Duration timeout) {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Repeats a request until it waits for nothing, and tells each new thing that it waits for. */
    RemoveResponse await(
            Function<MemberServiceGrpc.MemberServiceBlockingStub, RemoveResponse> request,
            long untilNanos,
            PrintWriter progress)
            throws InterruptedException {
        String told = "";
        RemoveResponse now = ask(request);
        while (!now.getWaiting().isEmpty()) {
            if (!now.getWaiting().equals(told)) {
                told = now.getWaiting();
                progress.println(told);
                progress.flush();
            }
            if (System.nanoTime() - untilNanos >= 0) {
                throw FailureReason.DEADLINE_PASSED
                        .because("The change has not finished in time. " + told)
                        .advising("Repeat the command to wait for it.");
            }
            Thread.sleep(PAUSE);
            now = ask(request);
        }
        return now;
    }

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
