package org.morphogen.runtime.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells monitoring over plain HTTP how this process is: {@code /livez}, {@code /startupz} and {@code /readyz}, metrics in
 * Prometheus' text format at {@code /metrics}, and pages of its own. Nothing there tells what was queried. At most
 * {@value #MAX_CONNECTIONS} connections are open. Each has {@value #MAX_SECONDS} seconds for its request and as many for the
 * answer, and does not delay the others. Thread-safe.
 */
public final class MonitoringServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MonitoringServer.class);
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_SECONDS = 10;
    private static final int OK = 200;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int NOT_FOUND = 404;
    private static final int FORBIDDEN = 403;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    /** What no web page can be called: a name without a dot, or an address. */
    private static final Pattern NO_PAGE = Pattern.compile("[^.:]*(:\\d+)?|[0-9.]+(:\\d+)?|\\[.*");
    /** Pages need nothing from elsewhere, and nothing from elsewhere shall frame them. */
    private static final String POLICY =
            "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'";

    // Limit the connections and the time of each request. The JDK's HTTP server reads these limits only from system
    // properties, and only once. The times are in seconds.
    static {
        System.setProperty("jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS));
        System.setProperty("sun.net.httpserver.maxReqTime", Integer.toString(MAX_SECONDS));
        System.setProperty("sun.net.httpserver.maxRspTime", Integer.toString(MAX_SECONDS));
    }

    private final HttpServer server;
    private final ExecutorService executor;
    private final Map<String, Supplier<MonitoringPage>> pages;
    private final String name;

    private MonitoringServer(
            HttpServer server, ExecutorService executor, Map<String, Supplier<MonitoringPage>> pages, String name) {
        this.name = name;
        this.server = server;
        this.executor = executor;
        this.pages = pages;
    }

    /**
     * Starts the server; fails with SETTINGS_INVALID if it cannot listen on {@code listen}.
     *
     * @param name what others call this machine, under which people may open its pages too
     * @param own the pages of this kind of process, by path
     */
    public static MonitoringServer open(
            Endpoint listen,
            String name,
            ProcessMetrics metrics,
            Health health,
            Map<String, Supplier<MonitoringPage>> own) {
        Map<String, Supplier<MonitoringPage>> pages = new LinkedHashMap<>(own);
        pages.put(
                "/metrics", () -> new MonitoringPage(OK, "text/plain; version=0.0.4; charset=utf-8", metrics.scrape()));
        pages.putAll(health.pages());
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(listen.host(), listen.port()), MAX_CONNECTIONS);
            ExecutorService executor = Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("monitoring").factory());
            server.setExecutor(executor);
            MonitoringServer monitoring = new MonitoringServer(server, executor, pages, name);
            server.createContext("/", monitoring::answer);
            server.start();
            LOG.info("Health and metrics are at http://{}", new Endpoint(listen.host(), monitoring.port()));
            return monitoring;
        } catch (IOException | RuntimeException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("httpListen: cannot listen on " + listen + ": " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /** Returns the port on which the server listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        executor.shutdownNow();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            send(exchange, page(exchange));
        }
    }

    private MonitoringPage page(HttpExchange exchange) {
        String path = exchange.getRequestURI().getPath();
        Supplier<MonitoringPage> page = pages.get(path);
        if (page == null) {
            return MonitoringPage.plain(NOT_FOUND, "Available pages: " + String.join(", ", pages.keySet()) + ".\n");
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            return MonitoringPage.plain(METHOD_NOT_ALLOWED, "Only GET is supported.\n");
        }
        String host = Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Host"), "");
        boolean isOwn = host.replaceAll(":\\d+$", "").equalsIgnoreCase(name);
        if ((path.equals("/") || isFromWebPage(exchange))
                && !isOwn
                && !NO_PAGE.matcher(host).matches()) {
            // Prevents DNS rebinding, by which another site could read these pages.
            return MonitoringPage.plain(
                    FORBIDDEN,
                    "Host not allowed. Use localhost, an IP address, or the name in the 'advertise' setting.\n");
        }
        try {
            return page.get();
        } catch (MorphogenException e) {
            return MonitoringPage.plain(UNAVAILABLE, e.explain() + "\n");
        } catch (RuntimeException e) {
            LOG.error("The page {} failed", path, e);
            return MonitoringPage.plain(FAILED, "Cannot render this page; see the process's log.\n");
        }
    }

    /**
     * Scrapers may use any name. A browser always sends its language, and over plain HTTP no fetch metadata; a page's
     * script can change neither.
     */
    private static boolean isFromWebPage(HttpExchange exchange) {
        return exchange.getRequestHeaders().containsKey("Accept-Language")
                && !exchange.getRequestHeaders().containsKey("Sec-Fetch-Mode");
    }

    private static void send(HttpExchange exchange, MonitoringPage page) throws IOException {
        byte[] body = page.text().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", page.type());
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(page.status(), body.length);
        exchange.getResponseBody().write(body);
    }
}
