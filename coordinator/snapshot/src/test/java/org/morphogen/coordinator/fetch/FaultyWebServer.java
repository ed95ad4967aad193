package org.morphogen.coordinator.fetch;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** A web server with the files of a folder, which a test can make worse. */
final class FaultyWebServer implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path folder;
    private final Behaviour behaviour;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong requests = new AtomicLong();

    /** Decides what a request gets. */
    interface Behaviour {
        Answer answer(String file, long request, int length);
    }

    /**
     * What a request gets.
     *
     * @param status 200 if the server may send what was asked for
     * @param ranges whether it sends parts of files
     * @param cutAfter how many bytes it sends at most
     * @param wrongAt which of the bytes that it sends is wrong; -1 for none
     * @param silent whether it stays silent instead of ending the connection where it is cut
     */
    record Answer(int status, boolean ranges, int cutAfter, int wrongAt, boolean silent) {
        static final Answer GOOD = new Answer(200, true, Integer.MAX_VALUE, -1, false);

        static Answer cut(int after, boolean ranges) {
            return new Answer(200, ranges, after, -1, false);
        }

        static Answer silentAfter(int bytes) {
            return new Answer(200, true, bytes, -1, true);
        }

        static Answer wrong(int at) {
            return new Answer(200, true, Integer.MAX_VALUE, at, false);
        }

        static Answer refusal(int status) {
            return new Answer(status, true, 0, -1, false);
        }
    }

    FaultyWebServer(Path folder, Behaviour behaviour) throws IOException {
        this.folder = folder;
        this.behaviour = behaviour;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/snapshots/", this::handle);
        server.start();
    }

    SnapshotAddress address() {
        return SnapshotAddress.of("http://127.0.0.1:" + server.getAddress().getPort() + "/snapshots");
    }

    /** Returns the server's address for whoever takes it for silent soon. */
    SnapshotAddress impatient() {
        return new SnapshotAddress(address().folder(), Duration.ofMillis(500));
    }

    /** Returns how many bytes of files were sent. */
    long sent() {
        return sent.get();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String file = exchange.getRequestURI().getPath().substring("/snapshots/".length());
            byte[] bytes = Files.readAllBytes(folder.resolve(file));
            Answer answer = behaviour.answer(file, requests.getAndIncrement(), bytes.length);
            if (answer.status != 200) {
                exchange.sendResponseHeaders(answer.status, -1);
                return;
            }
            String range = exchange.getRequestHeaders().getFirst("Range");
            boolean isPart = range != null && answer.ranges;
            int from = isPart ? Integer.parseInt(range.substring("bytes=".length(), range.length() - 1)) : 0;
            byte[] body = Arrays.copyOfRange(bytes, from, bytes.length);
            if (answer.wrongAt >= 0 && body.length > 0) {
                body[answer.wrongAt % body.length] ^= 1;
            }
            exchange.sendResponseHeaders(isPart ? 206 : 200, body.length == 0 ? -1 : body.length);
            int length = Math.min(body.length, answer.cutAfter);
            exchange.getResponseBody().write(body, 0, length);
            exchange.getResponseBody().flush();
            sent.addAndGet(length);
            if (answer.silent && length < body.length) {
                Thread.sleep(Duration.ofMinutes(5));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
