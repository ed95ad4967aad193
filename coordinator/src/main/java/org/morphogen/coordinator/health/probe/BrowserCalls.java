package org.morphogen.coordinator.health.probe;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Suppliers;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayOutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.server.tls.RecordingTrust;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.HandshakeProblem;
import org.morphogen.transport.Limits;
import org.morphogen.transport.Route;
import org.morphogen.transport.TrustSettings;
import org.morphogen.transport.TrustedCas;

/** Calls this party's ports for browsers, each time over a WebSocket of its own. Thread-safe. */
final class BrowserCalls {
    private static final JsonMapper JSON = new JsonMapper();

    private final TrustSettings trust;
    private final boolean hasTlsOnLoopback;
    private final Duration deadline;
    private final BiConsumer<ClientAddress, X509Certificate> accepted;
    /** Read at the first call, since many parties have no such port. */
    private final Supplier<TrustedCas> authorities;

    BrowserCalls(
            TrustSettings trust,
            boolean hasTlsOnLoopback,
            Duration deadline,
            BiConsumer<ClientAddress, X509Certificate> accepted) {
        this.trust = trust;
        this.hasTlsOnLoopback = hasTlsOnLoopback;
        this.deadline = deadline;
        this.accepted = accepted;
        this.authorities = Suppliers.memoize(() -> new TrustedCas("probe.tls.trusted", trust.trusted()));
    }

    /** Sends one message, and returns the first that comes back. Fails with a MorphogenException. */
    byte[] call(ClientAddress to, MethodDescriptor<?, ?> method, MessageLite request) throws InterruptedException {
        // A shared client would resume its TLS session, and so miss a certificate that has changed or expired.
        RecordingTrust handshake = new RecordingTrust(authorities.get());
        HttpClient client = HttpClient.newBuilder()
                .executor(Thread::startVirtualThread)
                .sslContext(handshake.newContext())
                .build();
        try {
            byte[] answer = exchange(client, to, method, request);
            handshake.shown().stream().findFirst().ifPresent(certificate -> accepted.accept(to, certificate));
            return answer;
        } finally {
            client.shutdownNow();
        }
    }

    private byte[] exchange(HttpClient client, ClientAddress to, MethodDescriptor<?, ?> method, MessageLite request)
            throws InterruptedException {
        Exchange exchange = new Exchange(to.endpoint(), request);
        CompletableFuture<WebSocket> socket = open(client, Endpoint.parse(to.endpoint()), method, exchange);
        try {
            return socket.thenCompose(_ -> exchange.answer).get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw FailureReason.DEADLINE_PASSED.because(to.endpoint() + ": the request timed out");
        } catch (ExecutionException e) {
            throw failure(to, Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            var _ = socket.thenAccept(WebSocket::abort);
        }
    }

    private CompletableFuture<WebSocket> open(
            HttpClient client, Endpoint at, MethodDescriptor<?, ?> method, Exchange exchange) {
        Route.DIRECT.requireReaches(at);
        String[] token = trust.token().stream()
                .map(text -> "token."
                        + Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8)))
                .toArray(String[]::new);
        String scheme = hasTlsOnLoopback || !at.isLoopback() ? "wss" : "ws";
        try {
            return client.newWebSocketBuilder()
                    .connectTimeout(deadline)
                    .subprotocols("morphogen", token)
                    .buildAsync(URI.create(scheme + "://" + at + "/" + method.getFullMethodName()), exchange);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private MorphogenException failure(ClientAddress to, Throwable cause) {
        if (cause instanceof MorphogenException known) {
            return known;
        }
        String why = new HandshakeProblem("probe.tls.trusted", trust.trusted(), "", Optional.empty())
                .in(cause)
                .orElse(cause instanceof ConnectException ? "cannot connect" : "no WebSocket can be opened");
        return FailureReason.UNAVAILABLE.because(to.endpoint() + ": " + why).causedBy(cause);
    }

    /** The server states its party, and then answers with a binary message, or with a failure as text. */
    private static final class Exchange implements WebSocket.Listener {
        private final String name;
        private final MessageLite request;
        private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
        private final ByteArrayOutputStream message = new ByteArrayOutputStream();
        private boolean isSent;

        Exchange(String name, MessageLite request) {
            this.name = name;
            this.request = request;
        }

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            if (add(socket, part.toString().getBytes(StandardCharsets.UTF_8)) && last) {
                if (isSent) {
                    answer.completeExceptionally(reported(message.toString(StandardCharsets.UTF_8)));
                } else {
                    isSent = true;
                    var _ = socket.sendBinary(ByteBuffer.wrap(request.toByteArray()), true);
                }
                message.reset();
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
            byte[] bytes = new byte[part.remaining()];
            part.get(bytes);
            if (add(socket, bytes) && last) {
                answer.complete(message.toByteArray());
            }
            return null;
        }

        private boolean add(WebSocket socket, byte[] part) {
            boolean fits = message.size() + part.length <= Limits.MAX_MESSAGE_BYTES;
            if (fits) {
                message.writeBytes(part);
                socket.request(1);
            }
            return fits;
        }

        private MorphogenException reported(String text) {
            Failure.Builder failure = Failure.newBuilder();
            try {
                JsonNode fields = JSON.readTree(text);
                failure.setReason(fields.path("reason").asText())
                        .setMessage(fields.path("message").asText());
            } catch (JsonProcessingException e) {
                failure.setMessage("it sent a malformed response");
            }
            return FailureCodec.fromMessage(name, failure.build());
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            answer.completeExceptionally(FailureReason.UNAVAILABLE.because(name + ": it has closed the connection"));
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            answer.completeExceptionally(error);
        }
    }
}
