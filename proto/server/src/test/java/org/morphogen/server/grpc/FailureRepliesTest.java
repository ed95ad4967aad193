package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** What a caller learns of an exception that a service throws. */
final class FailureRepliesTest {
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    /** A call to another process may have failed first; its status must not take the place of this failure. */
    @Test
    void aFailureKeepsItsReasonAndFactsWhateverCausedIt() throws Exception {
        StatusRuntimeException cause =
                Status.UNAVAILABLE.withDescription("10.0.0.7 is down").asRuntimeException();
        MorphogenException seen = failureOfCallThatThrows(FailureReason.RECORDS_LOST
                .because("The records are lost.")
                .with("generation", "7")
                .causedBy(cause));

        assertThat(seen.reason()).isEqualTo(FailureReason.RECORDS_LOST);
        assertThat(seen.facts()).containsEntry("generation", "7");
        assertThat(seen).hasMessageContaining("The records are lost.").hasMessageNotContaining("10.0.0.7");
    }

    @Test
    void aDefectTellsNothingOfItself() throws Exception {
        MorphogenException seen = failureOfCallThatThrows(new IllegalStateException("inner matters"));

        assertThat(seen.reason()).isEqualTo(FailureReason.INTERNAL);
        assertThat(seen).hasMessageNotContaining("inner matters");
    }

    private MorphogenException failureOfCallThatThrows(RuntimeException thrown) throws Exception {
        var service = new ClusterViewServiceGrpc.ClusterViewServiceImplBase() {
            @Override
            public void get(GetViewRequest request, StreamObserver<ClusterView> reader) {
                throw thrown;
            }
        };
        var server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0), TlsSettings.NONE, List.of(service), List.of(), executor)
                .start();
        ManagedChannel channel =
                GrpcChannels.channel(new Endpoint("127.0.0.1", server.getPort()), TlsSettings.NONE, executor);
        try {
            StatusRuntimeException failure = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> ClusterViewServiceGrpc.newBlockingStub(channel).get(GetViewRequest.getDefaultInstance()));
            return FailureCodec.fromStatus("server", failure);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
