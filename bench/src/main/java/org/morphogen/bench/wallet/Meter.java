package org.morphogen.bench.wallet;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.transport.Endpoint;

/**
 * Counts the bytes between a gateway and the parties, by relays on loopback that may act as a line, and the work of the parties'
 * nodes. Thread-safe.
 */
final class Meter implements AutoCloseable {
    private static final Pattern WORK = Pattern.compile("(?m)^morphogen_scanned_key_bytes_total(?:\\{.*})? (\\S+)$");

    private final LongAdder bytes = new LongAdder();
    private final List<ServerSocket> relays = new CopyOnWriteArrayList<>();
    private final List<Endpoint> coordinators = new CopyOnWriteArrayList<>();
    private final List<URI> metrics = new CopyOnWriteArrayList<>();

    private final Duration roundTrip;
    private final Optional<ShapedLink> down;
    private final Optional<ShapedLink> up;

    Meter(Optional<Line> line) {
        roundTrip = line.map(Line::roundTrip).orElse(Duration.ZERO);
        down = line.map(
                one -> new ShapedLink(one.downMegabits(), one.roundTrip().dividedBy(2), System.nanoTime()));
        up = line.map(one -> new ShapedLink(one.upMegabits(), one.roundTrip().dividedBy(2), System.nanoTime()));
    }

    /** Puts relays before a party's coordinator and its one node. */
    void prepare(LocalCluster cluster, LocalParty party) throws IOException {
        Endpoint clients = cluster.freeEndpoint();
        Endpoint monitoring = cluster.freeEndpoint();
        Files.writeString(
                party.nodeSettings(0),
                "httpListen: %s%nclients:%n  listen: %s%n  advertise: %s%n"
                        .formatted(monitoring, clients, relay(clients)),
                StandardOpenOption.APPEND);
        metrics.add(URI.create("http://" + monitoring + "/metrics"));
        coordinators.add(relay(party.coordinator()));
    }

    /** Returns the text of client settings that lead through the relays. */
    String clientSettings() {
        return "party0:%n  coordinators: [\"%s\"]%nparty1:%n  coordinators: [\"%s\"]%n"
                .formatted(coordinators.get(0), coordinators.get(1));
    }

    /** Returns the bytes so far, of both parties and both directions. */
    long bytes() {
        return bytes.sum();
    }

    /** Returns the bytes of rows that the nodes have scanned so far, times the keys that they were scanned with. */
    double work() throws IOException {
        double sum = 0;
        for (URI node : metrics) {
            try (InputStream page = node.toURL().openStream()) {
                sum += WORK.matcher(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .results()
                        .mapToDouble(found -> Double.parseDouble(found.group(1)))
                        .sum();
            }
        }
        return sum;
    }

    private Endpoint relay(Endpoint to) throws IOException {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        relays.add(server);
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try {
                    connect(server.accept(), to);
                } catch (IOException e) {
                    // Closed, or the party is not there yet.
                }
            }
        });
        return new Endpoint("127.0.0.1", server.getLocalPort());
    }

    private void connect(Socket client, Endpoint to) throws IOException {
        try {
            Socket party = new Socket(to.host(), to.port());
            Thread.ofPlatform().daemon().start(() -> copy(client, party, up));
            Thread.ofPlatform().daemon().start(() -> copy(party, client, down));
        } catch (IOException e) {
            client.close();
        }
    }

    private void copy(Socket from, Socket to, Optional<ShapedLink> link) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            // TCP's handshake.
            Thread.sleep(roundTrip);
            if (link.isPresent()) {
                link.get().copy(from.getInputStream(), to.getOutputStream(), bytes::add);
            } else {
                copyAtOnce(from.getInputStream(), to.getOutputStream());
            }
        } catch (IOException e) {
            // One side has hung up.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void copyAtOnce(InputStream from, OutputStream to) throws IOException {
        byte[] piece = new byte[1 << 18];
        for (int count = from.read(piece); count >= 0; count = from.read(piece)) {
            bytes.add(count);
            to.write(piece, 0, count);
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket relay : relays) {
            relay.close();
        }
    }
}
