package org.morphogen.party.acme;

import com.google.common.collect.Comparators;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.morphogen.transport.TrustedCas;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.HttpConnector;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/**
 * HTTPS for one session of acme4j. By itself that library trusts only Java's CAs, bounds neither the size of a body nor
 * the wait for it, closes no HTTP client, and ignores the Retry-After of a 503. Not thread-safe.
 */
final class AcmeTransport extends GenericAcmeProvider implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DEFAULT_RETRY_AFTER = Duration.ofHours(1);
    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(7);
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int TOO_MANY_REQUESTS = 429;

    private final HttpClient http;
    private int status;
    private Optional<Duration> retryAfter = Optional.empty();

    AcmeTransport(TrustedCas trusted) {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, new TrustManager[] {trusted}, null);
            http = HttpClient.newBuilder()
                    .sslContext(tls)
                    .followRedirects(HttpClient.Redirect.NORMAL)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no TLS", e);
        }
    }

    /** Returns whether the last answer says that repeating its request is useless. */
    boolean wasRefused() {
        return status / 100 == 4 && status != TOO_MANY_REQUESTS;
    }

    /** Returns how long the last answer asks to wait. */
    Optional<Duration> retryAfter() {
        return status == TOO_MANY_REQUESTS ? retryAfter.or(() -> Optional.of(DEFAULT_RETRY_AFTER)) : retryAfter;
    }

    /** Returns how long the last answer asks to wait if it was an error, and else zero. */
    Duration retryAfterError() {
        return status / 100 < 4 ? Duration.ZERO : retryAfter().orElse(Duration.ZERO);
    }

    @Override
    public Connection connect(URI directory, NetworkSettings network) {
        return new BoundedConnection(new HttpConnector(network));
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

    private final class BoundedConnection extends DefaultConnection {
        BoundedConnection(HttpConnector connector) {
            super(connector);
            // The superclass starts a client for each request; the session's one is used instead.
            httpClient.shutdownNow();
        }

        @Override
        protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> completion)
                throws IOException {
            status = 0;
            retryAfter = Optional.empty();
            HttpRequest.Builder request = httpConnector.createRequestBuilder(url);
            completion.accept(request.timeout(TIMEOUT));
            HttpResponse<InputStream> response = exchange(request.build());
            lastResponse = response;
            status = response.statusCode();
            retryAfter = getRetryAfter()
                    .map(time -> Comparators.min(Duration.between(Instant.now(), time), MAX_RETRY_AFTER));
        }

        private HttpResponse<InputStream> exchange(HttpRequest request) throws IOException {
            BodyHandler<InputStream> whole =
                    _ -> BodySubscribers.mapping(BodySubscribers.ofByteArray(), ByteArrayInputStream::new);
            try {
                return http.sendAsync(request, BodyHandlers.limiting(whole, MAX_BODY_BYTES))
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException | ExecutionException e) {
                throw new IOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            }
        }
    }
}
