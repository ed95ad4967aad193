package org.morphogen.coordinator.admin.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.FetchBackupProgress;
import org.morphogen.protocol.v1.FetchBackupRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

class RestoreCommandTest {
    private final List<PublishRequest> published = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"restore, true, false", "restore --pause, true, true", "restore, false, true"})
    void dropsAGenerationThatAnswersOnlyIfAskedTo(String command, boolean answers, boolean pauses) throws IOException {
        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(),
                        List.of(new Leader(answers)),
                        Thread::startVirtualThread)
                .start();
        try {
            AdminRun run = AdminRun.of((command + " --coordinator 127.0.0.1:" + server.getPort()).split(" "));

            assertThat(run.err()).contains("The test ends here.");
            assertThat(published).extracting(PublishRequest::getSnapshot).containsExactly("backup");
            assertThat(published.getFirst().getPause()).isEqualTo(pauses);
        } finally {
            server.shutdownNow();
        }
    }

    /** Has two shards, of which the second may have no replica that answers. */
    private final class Leader extends AdminServiceGrpc.AdminServiceImplBase {
        private final boolean answers;

        Leader(boolean answers) {
            this.answers = answers;
        }

        @Override
        public void fetchBackup(FetchBackupRequest request, StreamObserver<FetchBackupProgress> reply) {
            reply.onNext(FetchBackupProgress.newBuilder().setSnapshot("backup").build());
            reply.onCompleted();
        }

        @Override
        public void status(StatusRequest request, StreamObserver<PartyStatus> reply) {
            PartyStatus.Builder status = PartyStatus.newBuilder();
            for (boolean isReady : List.of(true, answers)) {
                var shard = status.getViewBuilder().getServingBuilder().addShardsBuilder();
                shard.addReplicasBuilder().setReady(false);
                shard.addReplicasBuilder().setReady(isReady);
            }
            reply.onNext(status.build());
            reply.onCompleted();
        }

        @Override
        public void publish(PublishRequest request, StreamObserver<PublishProgress> reply) {
            published.add(request);
            reply.onError(FailureCodec.toStatus(FailureReason.SETTINGS_INVALID.because("The test ends here.")));
        }
    }
}
