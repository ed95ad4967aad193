package org.morphogen.transport.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPInputStream;

/**
 * Exchanges JSON with an execution client over HTTP, with basic authorization and gzip. A reply is read while it
 * arrives.
 *
 * <p>An exchange fails with {@link HttpTimeoutException} unless it has ended by the deadline, with {@link
 * ReplyTooLargeException} if the reply has too many bytes before or after decompression, and with whatever its reader throws.
 * Thread-safe.
 */
public final class EthereumNodeHttp implements AutoCloseable {
    private static final String JSON = "application/json";
    private static final int GZIP_BUFFER_BYTES = 16 << 10;

    private final EthereumNodeUrl url;
    private final Duration deadline;
    private final Encoding encoding;
    private final HttpTransport transport;

    /** How the node is asked to send its replies. */
    public enum Encoding {
        /** For a node at the far end of a line. */
        GZIP,
        /** For a node beside the caller, where compressing would only delay each block. */
        IDENTITY
    }

    /** Reads a reply of any status. It runs on a thread of its own, which is interrupted when the caller stops waiting. */
    public interface ReplyReader<T> {
        T read(int status, InputStream body) throws IOException;
    }

    /** Does the same, and also learns when the node wants to be asked again. */
    public interface StatusReader<T> {
        T read(Status status, InputStream body) throws IOException;
    }

    /** A reply's status, with the text of its header Retry-After. */
    public record Status(int code, Optional<String> retryAfterText) {
        /** Returns the pause that the header asks for, in seconds or by a date (RFC 9110); empty if it cannot be read. */
        public Optional<Duration> retryAfter(Instant now) {
            try {
                return retryAfterText
                        .map(text -> text.matches("[0-9]{1,12}")
                                ? Duration.ofSeconds(Long.parseLong(text))
                                : Duration.between(
                                        now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from)))
                        .map(pause -> pause.isNegative() ? Duration.ZERO : pause);
            } catch (DateTimeParseException e) {
                return Optional.empty();
            }
        }
    }

    /** @param deadline for a whole exchange, from connecting until the reader returns */
    public EthereumNodeHttp(EthereumNodeUrl url, Duration deadline, Encoding encoding) {
        this(url, deadline, encoding, new DirectHttp(deadline));
    }

    /** Does the same over a transport, which it closes. */
    public EthereumNodeHttp(EthereumNodeUrl url, Duration deadline, Encoding encoding, HttpTransport transport) {
        this.encoding = encoding;
        this.url = url;
        this.deadline = deadline;
        this.transport = transport;
    }

    /** Posts JSON to the node's URL. */
    public <T> T post(String json, long maxBytes, ReplyReader<T> reader) throws IOException, InterruptedException {
        return call(json, maxBytes, (status, body) -> reader.read(status.code(), body));
    }

    /** Does the same for a caller that obeys Retry-After. */
    public <T> T call(String json, long maxBytes, StatusReader<T> reader) throws IOException, InterruptedException {
        return exchange(request(url.target(), Optional.of(json)), maxBytes, reader);
    }

    /** Gets a path below the node's URL. The path begins with a slash, and its query joins the URL's. */
    public <T> T get(String path, long maxBytes, ReplyReader<T> reader) throws IOException, InterruptedException {
        String[] parts = url.target().toString().split("\\?", 2);
        String query = parts.length == 1 ? "" : (path.contains("?") ? "&" : "?") + parts[1];
        URI below = URI.create(parts[0].replaceFirst("/+$", "") + path + query);
        return exchange(request(below, Optional.empty()), maxBytes, (status, body) -> reader.read(status.code(), body));
    }

    private HttpTransport.Request request(URI target, Optional<String> json) {
        Map<String, String> headers = new HashMap<>();
        headers.put(json.isPresent() ? "Content-Type" : "Accept", JSON);
        headers.put("Accept-Encoding", encoding.name().toLowerCase(Locale.ROOT));
        url.authorization().ifPresent(value -> headers.put("Authorization", value));
        return new HttpTransport.Request(target, headers, json);
    }

    private <T> T exchange(HttpTransport.Request request, long maxBytes, StatusReader<T> reader)
            throws IOException, InterruptedException {
        // A request's own timeout ends with the headers. Only an interrupt ends the reading of a body that arrives
        // slowly.
        FutureTask<T> exchange = new FutureTask<>(() -> send(request, maxBytes, reader));
        Thread.ofVirtual().name("node-exchange").start(exchange);
        try {
            return exchange.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new HttpTimeoutException("no answer within " + deadline.toMillis() + " ms");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (cause instanceof IOException failure) {
                throw failure;
            }
            if (cause instanceof RuntimeException failure) {
                throw failure;
            }
            // GZIPInputStream recurses for each empty member, so a reply can overflow that thread's stack.
            throw new IOException("the reply could not be read", cause);
        } finally {
            exchange.cancel(true);
        }
    }

    private <T> T send(HttpTransport.Request request, long maxBytes, StatusReader<T> reader)
            throws IOException, InterruptedException {
        HttpTransport.Response response = transport.send(request);
        boolean isCompressed =
                response.header().apply("Content-Encoding").orElse("").equalsIgnoreCase("gzip");
        try (InputStream sent = bounded(response.body(), maxBytes);
                InputStream body =
                        isCompressed ? bounded(new GZIPInputStream(sent, GZIP_BUFFER_BYTES), maxBytes) : sent) {
            return reader.read(new Status(response.status(), response.header().apply("Retry-After")), body);
        }
    }

    private static InputStream bounded(InputStream in, long maxBytes) {
        return new MeteredInputStream(in, bytes -> {
            if (bytes > maxBytes) {
                throw new ReplyTooLargeException("the reply is longer than " + maxBytes + " bytes");
            }
        });
    }

    /** Aborts the exchanges that are under way. */
    @Override
    public void close() {
        transport.close();
    }
}
