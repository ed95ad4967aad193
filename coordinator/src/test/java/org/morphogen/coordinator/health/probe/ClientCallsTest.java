package org.morphogen.coordinator.health.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.server.cluster.NodeIdHeader;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.listener.ListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.Route;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

class ClientCallsTest {
    private static final ListenerSettings OWN =
            new OpenParty(0, Endpoint.parse("127.0.0.1:1"), TlsSettings.NONE, Optional.empty(), Optional.empty());

    @TempDir
    private Path folder;

    private record OpenParty(
            int party,
            Endpoint listen,
            TlsSettings tls,
            Optional<ClientListenerSettings> clients,
            Optional<WebSocketSettings> web)
            implements ListenerSettings {}

    @Test
    void aRefusalIsNoOutageIfTheOtherPartyHasGivenNoToken() {
        assertThat(excuse(1, Optional.empty())).contains("it requires a token in 'otherParty.tls.token'");
    }

    @Test
    void aRefusedTokenIsAnOutage() {
        assertThat(excuse(1, Optional.of("revoked"))).isEmpty();
    }

    @Test
    void aRefusalByAPartyThatAsksForNoTokenIsAnOutage() {
        assertThat(excuse(0, Optional.empty())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false, 'probe.proxy'", "1, false, 'otherParty.proxy'", "0, true, not probed through Tor"})
    void anOnionServiceThatCannotBeTriedIsNoOutage(int party, boolean isWeb, String why) {
        ClientAddress onion = new ClientAddress(party, ClientAddress.Kind.COORDINATOR, "a", "abc.onion:2", isWeb);
        ClientCalls calls = calls(PartyDialer.LOOPBACK);

        MorphogenException failure = catchThrowableOfType(MorphogenException.class, () -> calls.readView(onion));

        assertThat(calls.excuse(onion, failure))
                .hasValueSatisfying(said -> assertThat(said).contains(why));
    }

    private Optional<String> excuse(int party, Optional<String> tokenOfOther) {
        return calls(new PartyDialer(new TrustSettings(Optional.empty(), false, tokenOfOther), Route.DIRECT))
                .excuse(
                        new ClientAddress(party, ClientAddress.Kind.NODE, "a", "127.0.0.1:2", false),
                        FailureReason.NOT_ALLOWED.because("No."));
    }

    private ClientCalls calls(PartyDialer other) {
        return new ClientCalls(OWN, ProbeSettings.NONE, other, new CertificateWatch(0, folder, InstantSource.system()));
    }

    @Test
    void aNodeWhoseAddressLeadsToAnotherIsNotReached() throws Exception {
        BindableService answering = new QueryServiceGrpc.QueryServiceImplBase() {
            @Override
            public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> reply) {
                return new StreamObserver<>() {
                    @Override
                    public void onNext(QueryRequest request) {
                        reply.onNext(QueryAnswer.newBuilder()
                                .setRows(AnswerRows.getDefaultInstance())
                                .build());
                    }

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onCompleted() {
                        reply.onCompleted();
                    }
                };
            }
        };
        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(NodeIdHeader.guarding("node-a", answering)),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
        try {
            ClientCalls calls = calls(PartyDialer.LOOPBACK);
            ClientAddress first =
                    new ClientAddress(0, ClientAddress.Kind.NODE, "node-a", "127.0.0.1:" + server.getPort(), false);
            ClientAddress second = new ClientAddress(0, ClientAddress.Kind.NODE, "node-b", first.endpoint(), false);
            assertThat(calls.query(first, QueryRequest.getDefaultInstance()))
                    .isEqualTo(AnswerRows.getDefaultInstance());
            MorphogenException failure = catchThrowableOfType(
                    MorphogenException.class, () -> calls.query(second, QueryRequest.getDefaultInstance()));
            assertThat(failure).hasMessageContaining("belongs to node-a");
            assertThat(calls.excuse(second, failure)).isEmpty();

            ProbeResults results = new ProbeResults(
                    Set.of(first),
                    Map.of(second, new ProbeFailure("", false)),
                    Map.of(0, "web ports are excused"),
                    Optional.empty(),
                    List.of());
            assertThat(List.of("node-a", "node-b", "not probed yet"))
                    .filteredOn(node -> results.reaches(0, node))
                    .containsExactly("node-a");
        } finally {
            server.shutdownNow();
        }
    }
}
