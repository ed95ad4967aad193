package org.morphogen.party.acme;

import com.google.common.collect.Lists;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.morphogen.transport.TlsContexts;
import org.morphogen.transport.TlsSettings;
import org.shredzone.acme4j.toolbox.JSON;

/** Stands before Pebble, records requests, and adds what Pebble lacks: rate limits, outages and renewal windows. */
final class PebbleProxy implements AutoCloseable {
    private final Pebble pebble;
    private final SSLContext tls;
    private final HttpsServer server;
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Rule> rules = new ConcurrentHashMap<>();

    /** A request, with the decoded payload of its JWS. */
    record Request(String path, String payload) {}

    record Reply(int status, List<String> headers, String body) {
        static Reply json(String body, String... headers) {
            return new Reply(200, Lists.asList("Content-Type: application/json", headers), body);
        }

        static Reply problem(int status, String type, String... headers) {
            return new Reply(
                    status,
                    Lists.asList("Content-Type: application/problem+json", headers),
                    "{\"type\":\"urn:ietf:params:acme:error:" + type + "\",\"detail\":\"two\\nlines\"}");
        }
    }

    interface Rule {
        Reply answer(Request request, Callable<Reply> pebble) throws Exception;
    }

    PebbleProxy(Pebble pebble) throws IOException, GeneralSecurityException {
        this.pebble = pebble;
        Optional<Path> pem = Optional.of(pebble.directoryCa());
        tls = Pebble.trusting(
                pebble.directoryCa(),
                TlsContexts.identity(new TlsSettings(pem, pem, pem), () -> {}).orElseThrow());
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::handle);
        server.start();
    }

    URI directory() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/dir");
    }

    /** Lets a rule answer the paths with this prefix. */
    void on(String prefix, Rule rule) {
        rules.put(prefix, rule);
    }

    void clearRules() {
        rules.clear();
    }

    void suggestRenewal(Instant start, Instant end) {
        String entry = "{\"renewalInfo\":\"" + directory().resolve("/window") + "\",";
        on("/dir", (_, real) -> Reply.json(real.call().body().replaceFirst("\\{", entry)));
        String window = "{\"suggestedWindow\":{\"start\":\"%s\",\"end\":\"%s\"}}".formatted(start, end);
        on("/window/", (_, _) -> Reply.json(window));
    }

    List<Request> requests(String prefix) {
        return requests.stream().filter(one -> one.path().startsWith(prefix)).toList();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = text(exchange.getRequestBody().readAllBytes());
            String payload =
                    body.isEmpty() ? "" : JSON.parse(body).get("payload").asString();
            Request request = new Request(
                    exchange.getRequestURI().getPath(),
                    text(Base64.getUrlDecoder().decode(payload)));
            requests.add(request);
            Reply reply = rules.entrySet().stream()
                    .filter(rule -> request.path().startsWith(rule.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse((_, real) -> real.call())
                    .answer(request, () -> forward(exchange.getRequestMethod(), request.path(), body));
            reply.headers().stream()
                    .map(header -> header.split(": ", 2))
                    .forEach(header -> exchange.getResponseHeaders().add(header[0], header[1]));
            byte[] bytes = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** Pebble makes its URLs from the header Host, which Java's HTTP client does not let a caller set. */
    private Reply forward(String method, String path, String body) throws IOException {
        String request = String.join(
                "\r\n",
                method + " " + path + " HTTP/1.0",
                "Host: " + directory().getAuthority(),
                "User-Agent: test",
                "Content-Type: application/jose+json",
                "Content-Length: " + body.length(),
                "",
                body);
        URI real = pebble.directory();
        try (Socket socket = tls.getSocketFactory().createSocket(real.getHost(), real.getPort())) {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            String[] parts = text(socket.getInputStream().readAllBytes()).split("\r\n\r\n", 2);
            int status = Integer.parseInt(parts[0].split(" ", 3)[1]);
            return new Reply(status, parts[0].lines().skip(1).toList(), parts[1]);
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
