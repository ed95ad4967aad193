package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.transport.Authority;
import org.morphogen.transport.ChangedFiles;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.RoundToken;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

/** A stream is open and idle when a credential at one of its ends ceases to count. */
@Tag("slow")
final class LostPermissionTest {
    private static final String HOST = "127.0.0.1";
    private static final String TOKEN = "the-first-token-of-all";

    private final AtomicInteger received = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final ClosingStack parts = new ClosingStack(e -> {
        throw new AssertionError(e);
    });

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void aRemovedMachinesCallsEndInBothDirectionsAndNoOthers() throws Exception {
        Authority staying = new Authority(folder, "staying");
        Authority removed = new Authority(folder, "removed");
        Path own = bundle("own", staying, removed);
        TlsSettings here = machine(staying, "here", own, Duration.ofDays(1));
        TlsSettings there = machine(removed, "there", bundle("stale", staying, removed), Duration.ofDays(1));
        Endpoint server = serve(here);
        Endpoint removedServer = serve(there);
        Channel unused = channel(removedServer, here);
        new Stream(unused).ask().requests.onCompleted();
        Stream within = new Stream(channel(server, here)).ask();
        Stream inward = new Stream(channel(server, there)).ask();
        Stream outward = new Stream(channel(removedServer, here)).ask();

        var _ = bundle("own", staying);

        assertThat(inward.awaitEnd().getCode()).isEqualTo(Status.Code.CANCELLED);
        assertThat(outward.awaitEnd().getDescription()).contains("no longer among those in tls.trusted");
        await().until(() -> cancelled.get() >= 2);
        await("the idle connection is left").until(() -> new Stream(unused).isRefused());
        int before = received.get();
        inward.send();
        outward.send();
        within.ask();
        assertThat(received).hasValue(before + 1);
    }

    /** On a machine that is too slow to open the stream in time, it is refused instead. */
    @Test
    void aCallEndsWithItsCertificate() throws Exception {
        Authority authority = new Authority(folder, "authority");
        Path bundle = authority.certificateFile();
        Endpoint server = serve(machine(authority, "server", bundle, Duration.ofDays(1)));

        Stream stream = new Stream(channel(server, machine(authority, "caller", bundle, Duration.ofSeconds(2))));

        assertThat(stream.awaitEnd().getCode()).isIn(Status.Code.CANCELLED, Status.Code.PERMISSION_DENIED);
    }

    @Test
    void onPlainTextOnlyThePresentTokenCounts() throws Exception {
        Path token = Files.writeString(folder.resolve("token"), TOKEN + "\n");
        TlsSettings own = TlsSettings.withToken(token);
        Endpoint server = serve(own);
        Stream copied =
                new Stream(channel(server, TlsSettings.withToken(Files.copy(token, folder.resolve("copy"))))).ask();
        assertThat(new Stream(channel(server, TlsSettings.NONE)).awaitEnd().getDescription())
                .contains("needs the party's token");

        replace(token, "another-token-altogether");

        assertThat(copied.awaitEnd().getCode()).isEqualTo(Status.Code.CANCELLED);
        new Stream(channel(server, own)).ask();
        assertThatThrownBy(() -> serve(TlsSettings.withToken(Files.writeString(folder.resolve("empty"), ""))))
                .hasMessageContaining("tls.tokenFile", "no token");
    }

    @Test
    void aCallEndsWithItsClientsTokenOrThatForRounds() throws Exception {
        Path clients = Files.writeString(folder.resolve("clients"), "alice " + TOKEN);
        Path rounds = Files.writeString(folder.resolve("rounds"), TOKEN);
        Tokens tokens = new Tokens(clients);
        Endpoint forClients = serve(TlsSettings.NONE, () -> ServerInterceptors.intercept(new Echo(), tokens));
        Endpoint forRounds = serve(
                TlsSettings.NONE, RoundToken.guarding(new Echo(), Optional.of(rounds), Optional.empty(), Set.of()));
        TrustSettings alice = new TrustSettings(Optional.empty(), false, Optional.of(TOKEN));
        Stream client = new Stream(
                        parts.add(GrpcChannels.channel(forClients, alice, Runnable::run), ManagedChannel::shutdownNow))
                .ask();
        Stream round = new Stream(ClientInterceptors.intercept(
                        channel(forRounds, TlsSettings.NONE), RoundToken.sending(Optional.of(TOKEN))))
                .ask();

        replace(clients, "alice another-token-altogether");
        replace(rounds, "another-token-altogether");

        assertThat(List.of(client.awaitEnd(), round.awaitEnd()))
                .extracting(Status::getCode)
                .containsOnly(Status.Code.CANCELLED);
    }

    private static void replace(Path file, String text) throws IOException {
        Files.writeString(file, text);
        ChangedFiles.readNow();
    }

    private Path bundle(String name, Authority... authorities) throws IOException {
        StringBuilder text = new StringBuilder();
        for (Authority authority : authorities) {
            text.append(Files.readString(authority.certificateFile()));
        }
        return Files.writeString(folder.resolve(name + ".pem"), text);
    }

    private static TlsSettings machine(Authority issuer, String name, Path bundle, Duration life) throws Exception {
        TlsSettings issued = issuer.issue(name, "node", HOST, Instant.now().plus(life));
        return new TlsSettings(
                issued.certificate(),
                issued.privateKey(),
                Optional.empty(),
                Optional.of(bundle),
                Optional.of(bundle),
                false);
    }

    private Endpoint serve(TlsSettings tls) throws IOException {
        return serve(tls, new Echo());
    }

    private Endpoint serve(TlsSettings tls, BindableService service) throws IOException {
        Server server =
                GrpcServers.server(new Endpoint(HOST, 0), tls, List.of(), List.of(service), Thread::startVirtualThread);
        return new Endpoint(HOST, parts.add(server.start(), Server::shutdownNow).getPort());
    }

    private Channel channel(Endpoint to, TlsSettings tls) {
        return parts.add(GrpcChannels.channel(to, tls, Thread::startVirtualThread), ManagedChannel::shutdownNow);
    }

    private final class Echo extends ForwardServiceGrpc.ForwardServiceImplBase {
        @Override
        public StreamObserver<ForwardedRequest> forward(StreamObserver<ForwardedAnswer> answers) {
            return new StreamObserver<>() {
                @Override
                public void onNext(ForwardedRequest request) {
                    received.incrementAndGet();
                    answers.onNext(ForwardedAnswer.getDefaultInstance());
                }

                @Override
                public void onError(Throwable failure) {
                    cancelled.incrementAndGet();
                }

                @Override
                public void onCompleted() {
                    answers.onCompleted();
                }
            };
        }
    }

    private static final class Stream implements StreamObserver<ForwardedAnswer> {
        private final AtomicInteger answers = new AtomicInteger();
        private volatile Optional<Status> end = Optional.empty();
        private final StreamObserver<ForwardedRequest> requests;

        Stream(Channel channel) {
            requests = ForwardServiceGrpc.newStub(channel).forward(this);
        }

        void send() {
            requests.onNext(ForwardedRequest.getDefaultInstance());
        }

        Stream ask() {
            int before = answers.get();
            send();
            await().until(() -> answers.get() > before);
            return this;
        }

        boolean isRefused() {
            requests.onCompleted();
            return !awaitEnd().isOk();
        }

        Status awaitEnd() {
            return await().until(() -> end, Optional::isPresent).orElseThrow();
        }

        @Override
        public void onNext(ForwardedAnswer answer) {
            answers.incrementAndGet();
        }

        @Override
        public void onError(Throwable failure) {
            end = Optional.of(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            end = Optional.of(Status.OK);
        }
    }
}
