package org.morphogen.coordinator.admin.cli.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.NodeList;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;

/** A coordinator that accepts a publication, is silent for a long time and then dies; and that answers no question. */
class AdminClientTest {
    private static final Duration LEADER_TIMEOUT = Duration.ofMillis(1500);

    private final List<PublishRequest> requests = new CopyOnWriteArrayList<>();
    private final List<Duration> timesForAnswers = new CopyOnWriteArrayList<>();
    private volatile boolean namesLeader;
    private volatile Duration silenceBeforeDeath = Duration.ZERO;
    private Server server;

    @BeforeEach
    void startServer() throws IOException {
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(),
                        List.of(new DyingLeader()),
                        Thread::startVirtualThread)
                .start();
    }

    @AfterEach
    void stopServer() {
        server.shutdownNow();
    }

    @Test
    @Tag("slow")
    void aSilentLeaderCountsAsPresent() {
        PublishProgress last = publish(LEADER_TIMEOUT.multipliedBy(2));

        assertThat(last.getPhase().name()).isEqualTo("SERVING");
    }

    @Test
    void allCallsOfOneCommandAreOneAttempt() {
        publish(Duration.ZERO);
        publish(Duration.ZERO);

        assertThat(requests).hasSize(4).allMatch(PublishRequest::getAgain);
        assertThat(requests.get(0)).isEqualTo(requests.get(1));
        assertThat(requests.get(2)).isEqualTo(requests.get(3));
        assertThat(requests.get(0).getAttempt())
                .isNotEmpty()
                .isNotEqualTo(requests.get(2).getAttempt());
    }

    /** The first of two may not use up the time of the second, which may use up all there is. */
    @Test
    void onlyTheLastCoordinatorMayTakeTheWholeTimeOfTheCommand() {
        assertThatThrownBy(() -> client(new Endpoint("localhost", server.getPort()), endpoint())
                        .ask(stub -> stub.nodes(NodesRequest.getDefaultInstance())))
                .hasMessageContaining("Knows no nodes.");

        assertThat(timesForAnswers).hasSize(2);
        assertThat(timesForAnswers.getFirst()).isLessThanOrEqualTo(Limits.UNARY_DEADLINE);
        assertThat(timesForAnswers.getLast()).isGreaterThan(Limits.UNARY_DEADLINE);
    }

    /** Who names the leader leaves somebody to ask after the last coordinator, so that one may not use up the time. */
    @Test
    void timeIsLeftForALeaderThatIsNamed() {
        namesLeader = true;
        assertThatThrownBy(() -> client(new Endpoint("localhost", server.getPort()), endpoint())
                        .askLeader(stub -> stub.nodes(NodesRequest.getDefaultInstance())))
                .hasMessageContaining("Knows no nodes.");

        assertThat(timesForAnswers).hasSize(3);
        assertThat(timesForAnswers.subList(0, 2)).allMatch(time -> time.compareTo(Limits.UNARY_DEADLINE) <= 0);
        assertThat(timesForAnswers.getLast()).isGreaterThan(Limits.UNARY_DEADLINE);
    }

    /** Of several coordinators, one that hangs does not delay what the others say for as long as the command may take. */
    @Test
    void onlyAPartysOnlyCoordinatorMayTakeTheWholeTimeWhenAllAreAsked() {
        client(new Endpoint("localhost", server.getPort()), endpoint())
                .askAll(stub -> stub.nodes(NodesRequest.getDefaultInstance()));
        assertThat(timesForAnswers).hasSize(2).allMatch(time -> time.compareTo(Limits.UNARY_DEADLINE) <= 0);

        client(endpoint()).askAll(stub -> stub.nodes(NodesRequest.getDefaultInstance()));
        assertThat(timesForAnswers.getLast()).isGreaterThan(Limits.UNARY_DEADLINE);
    }

    /** The silent one's call would never end by itself. */
    @Test
    void aCoordinatorThatIsKnownToBeSilentIsNotAwaited() {
        Endpoint silent = new Endpoint("localhost", server.getPort());

        List<AdminClient.Answer<String>> answers = client(silent, endpoint())
                .askAll(
                        stub -> {
                            if (stub.getChannel().authority().equals(silent.toString())) {
                                while (!Thread.interrupted()) {
                                    LockSupport.park();
                                }
                            }
                            return silent.host();
                        },
                        (answer, other) -> answer.equals(other.host()));

        assertThat(answers).extracting(AdminClient.Answer::coordinator).containsExactly(endpoint());
    }

    private PublishProgress publish(Duration silence) {
        silenceBeforeDeath = silence;
        return client(endpoint()).publish("first", true, _ -> {});
    }

    private Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    private static AdminClient client(Endpoint... coordinators) {
        return new AdminClient(List.of(coordinators), TlsSettings.NONE, Duration.ofMinutes(5), LEADER_TIMEOUT);
    }

    /** Fails the first call of every two. */
    private final class DyingLeader extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void nodes(NodesRequest request, StreamObserver<NodeList> reply) {
            timesForAnswers.add(Duration.ofMillis(
                    requireNonNull(Context.current().getDeadline()).timeRemaining(TimeUnit.MILLISECONDS)));
            MorphogenException refusal = FailureReason.NOT_LEADER.because("Knows no nodes.");
            reply.onError(FailureCodec.toStatus(
                    namesLeader ? refusal.with("leaderEndpoint", endpoint().toString()) : refusal));
        }

        @Override
        public void publish(PublishRequest request, StreamObserver<PublishProgress> reply) {
            requests.add(request);
            boolean dies = requests.size() % 2 == 1;
            reply.onNext(PublishProgress.newBuilder()
                    .setGeneration(1)
                    .setPhase(dies ? PublishProgress.Phase.LOADING : PublishProgress.Phase.SERVING)
                    .build());
            if (!dies) {
                reply.onCompleted();
                return;
            }
            await("the silence").pollDelay(silenceBeforeDeath).until(() -> true);
            reply.onError(FailureCodec.toStatus(FailureReason.UNAVAILABLE.because("Leads no more.")));
        }
    }
}
