package org.morphogen.deploy.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.Endpoint;

/**
 * Serves a page on which people ask both parties themselves. The page talks to the parties directly; this server gives it
 * its own files, the newest block's number and the state roots in headers, and never learns what is asked. Thread-safe.
 */
final class DemoPage implements AutoCloseable {
    private static final Map<String, String> FILES = Map.of(
            "/index.html", "text/html; charset=utf-8",
            "/style.css", "text/css; charset=utf-8",
            "/page.js", "text/javascript; charset=utf-8");
    private static final Pattern HEADER = Pattern.compile("/header/(\\d{1,18})/(0x[0-9a-f]{64})");
    private static final String POLICY = "default-src 'self'; img-src data:; connect-src 'self' ws://127.0.0.1:*;"
            + " form-action 'none'; frame-ancestors 'none'";
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int UNAVAILABLE = 503;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Path folder;
    private final byte[] questions;
    private final DemoChain chain;

    /** What the page has to know, as JSON. */
    record Questions(List<List<String>> parties, List<String> liar, List<Named> names, Token token) {}

    /** An account of the genesis block that has a name here. */
    record Named(String name, String address) {}

    /** Somebody who has tokens, and the slot in which the token's contract keeps their number. */
    record Token(String contract, String holder, String slot, int decimals) {}

    /**
     * Serves the page.
     *
     * @param folder has the page's files
     * @param chain tells the newest block, and the state roots against which the page checks proofs
     */
    DemoPage(Path folder, Endpoint listen, Questions questions, DemoChain chain) {
        this.folder = folder;
        this.chain = chain;
        try {
            this.questions = new ObjectMapper().writeValueAsBytes(questions);
            this.server = HttpServer.create(new InetSocketAddress(listen.host(), listen.port()), 0);
        } catch (IOException e) {
            throw FailureReason.UNAVAILABLE
                    .because("The demo's page cannot be served at " + listen + ".")
                    .causedBy(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
            try {
                route(exchange);
            } catch (MorphogenException _) {
                exchange.sendResponseHeaders(UNAVAILABLE, -1);
            }
        }
    }

    private void route(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String file = path.equals("/") ? "/index.html" : path;
        Matcher header = HEADER.matcher(path);
        if (FILES.containsKey(file)) {
            send(exchange, FILES.get(file), Files.readAllBytes(folder.resolve(file.substring(1))));
        } else if (path.equals("/demo.json")) {
            send(exchange, "application/json", questions);
        } else if (path.equals("/head")) {
            sendText(exchange, Long.toString(chain.head()));
        } else if (header.matches()) {
            Optional<Bytes32> root =
                    chain.headers().stateRoot(Long.parseLong(header.group(1)), Bytes32.parse(header.group(2)));
            sendText(exchange, root.map(Bytes32::toString).orElse(""));
        } else {
            exchange.sendResponseHeaders(NOT_FOUND, -1);
        }
    }

    private static void sendText(HttpExchange exchange, String text) throws IOException {
        send(exchange, "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, String type, byte[] content) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(OK, content.length == 0 ? -1 : content.length);
        exchange.getResponseBody().write(content);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
