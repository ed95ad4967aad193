package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.transport.Authority;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** The entry node trusts the other party's CA too, and every server here would take its call. */
@Tag("slow")
final class NodeCertificateCheckTest {
    private static final String HOST = "127.0.0.1";
    private static final String ANSWERED = "answered";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "own, node, answered",
        "own, coordinator, not that of a node",
        "own, '', not that of a node",
        "other, node, not that of a node"
    })
    void onlyANodeOfTheSamePartyIsHeard(String issuer, String role, String outcome) throws Exception {
        Authority own = new Authority(folder, "own");
        Authority other = new Authority(folder, "other");
        Path both = Files.writeString(
                folder.resolve("both.pem"),
                Files.readString(own.certificateFile()) + Files.readString(other.certificateFile()));
        Instant end = Instant.now().plus(1, ChronoUnit.DAYS);
        TlsSettings entry = trusting(both, own, own.issue("entry", "node", HOST, end));
        TlsSettings holder = trusting(both, own, (issuer.equals("own") ? own : other).issue("holder", role, HOST, end));

        Server server = GrpcServers.server(
                        new Endpoint(HOST, 0), holder, List.of(), List.of(new Eager()), Thread::startVirtualThread)
                .start();
        ManagedChannel channel =
                GrpcChannels.channel(new Endpoint(HOST, server.getPort()), entry, Thread::startVirtualThread);
        try {
            FirstEvent<ForwardedAnswer> first = new FirstEvent<>();
            var _ = ForwardServiceGrpc.newStub(channel)
                    .withInterceptors(new NodeCertificateCheck(entry))
                    .forward(first);
            assertThat(first.text.join()).contains(outcome);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static TlsSettings trusting(Path trusted, Authority members, TlsSettings issued) {
        return new TlsSettings(
                issued.certificate(),
                issued.privateKey(),
                Optional.empty(),
                Optional.of(trusted),
                Optional.of(members.certificateFile()),
                false);
    }

    /** Answers before it is asked. */
    private static final class Eager extends ForwardServiceGrpc.ForwardServiceImplBase {
        @Override
        public StreamObserver<ForwardedRequest> forward(StreamObserver<ForwardedAnswer> entry) {
            entry.onNext(ForwardedAnswer.getDefaultInstance());
            return new FirstEvent<>();
        }
    }

    private static final class FirstEvent<T> implements StreamObserver<T> {
        final CompletableFuture<String> text = new CompletableFuture<>();

        @Override
        public void onNext(T message) {
            text.complete(ANSWERED);
        }

        @Override
        public void onError(Throwable failure) {
            text.complete(String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {
            text.complete("ended");
        }
    }
}
