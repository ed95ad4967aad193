package org.morphogen.bench.wallet;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.transport.Endpoint;

/**
 * Counts the bytes between a gateway and the parties, by relays on loopback that may act as a line, and the work of the parties'
 * nodes. Thread-safe.
 */
final class Meter implements AutoCloseable {
    private final LongAdder nodeBytes = new LongAdder();
    private final LongAdder coordinatorBytes = new LongAdder();
    private final List<ServerSocket> relays = new CopyOnWriteArrayList<>();
    private final List<Endpoint> coordinators = new CopyOnWriteArrayList<>();
    private final List<Endpoint> unmeteredCoordinators = new CopyOnWriteArrayList<>();
    private final List<MeteredNode> nodes = new CopyOnWriteArrayList<>();
    private final AtomicInteger network = new AtomicInteger();
    private final WaveLog waves = new WaveLog(System::nanoTime);

    private volatile Optional<Links> links = Optional.empty();

    private record Links(Duration roundTrip, ShapedLink down, ShapedLink up) {
        static Links of(Line line) {
            Duration delay = line.roundTrip().dividedBy(2);
            return new Links(
                    line.roundTrip(),
                    new ShapedLink(line.downMegabits(), delay, System.nanoTime()),
                    new ShapedLink(line.upMegabits(), delay, System.nanoTime()));
        }
    }

    /** Leads the connections that are opened from now on over a line, or over none. */
    void use(Optional<Line> line) {
        links = line.map(Links::of);
    }

    /** Lets the open connections fall silent. New ones work. */
    void changeNetwork() {
        network.incrementAndGet();
    }

    /** Puts relays before a party's coordinator and its nodes. */
    void prepare(LocalCluster cluster, LocalParty party, WalletBench.Nodes layout) throws IOException {
        for (int index = 0; index < layout.count(); index++) {
            MeteredNode node = new MeteredNode(party.number(), cluster.freeEndpoint(), cluster.freeEndpoint());
            boolean isTapped = party.number() == 0 && layout.equals(WalletBench.Nodes.ONE);
            Endpoint advertised = relay(layout.front().before(cluster, node), nodeBytes, isTapped);
            Files.writeString(
                    party.nodeSettings(index),
                    "httpListen: %s%nclients:%n  listen: %s%n  advertise: %s%n"
                            .formatted(node.monitoring(), node.clients(), advertised),
                    StandardOpenOption.APPEND);
            nodes.add(node);
        }
        coordinators.add(relay(party.coordinator(), coordinatorBytes, false));
        unmeteredCoordinators.add(party.coordinator());
    }

    /** Returns the waves that party 0 gets; none unless its nodes are {@link WalletBench.Nodes#ONE}. */
    WaveLog waves() {
        return waves;
    }

    ViewMeter watchViews() {
        return new ViewMeter(unmeteredCoordinators);
    }

    /** Returns the text of client settings that lead through the relays. */
    String clientSettings() {
        return "party0:%n  coordinators: [\"%s\"]%nparty1:%n  coordinators: [\"%s\"]%n"
                .formatted(coordinators.get(0), coordinators.get(1));
    }

    /** Returns what the parties have spent so far. */
    Usage usage() throws IOException {
        Usage all = new Usage(nodeBytes.sum(), coordinatorBytes.sum(), 0, 0);
        for (MeteredNode node : nodes) {
            all = all.plus(1, node.usage());
        }
        return all;
    }

    private Endpoint relay(Endpoint to, LongAdder bytes, boolean isTapped) throws IOException {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        relays.add(server);
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try {
                    connect(server.accept(), to, bytes, isTapped);
                } catch (IOException e) {
                    // Closed, or the party is not there yet.
                }
            }
        });
        return new Endpoint("127.0.0.1", server.getLocalPort());
    }

    private void connect(Socket client, Endpoint to, LongAdder bytes, boolean isTapped) throws IOException {
        try {
            Socket party = new Socket(to.host(), to.port());
            Optional<Links> line = links;
            Duration roundTrip = line.map(Links::roundTrip).orElse(Duration.ZERO);
            Optional<QueryTap> tap = isTapped ? Optional.of(new QueryTap(waves)) : Optional.empty();
            Thread.ofPlatform()
                    .daemon()
                    .start(() -> copy(client, party, roundTrip, line.map(Links::up), bytes, tap.map(QueryTap::up)));
            Thread.ofPlatform()
                    .daemon()
                    .start(() -> copy(party, client, roundTrip, line.map(Links::down), bytes, tap.map(QueryTap::down)));
        } catch (IOException e) {
            client.close();
        }
    }

    private void copy(
            Socket from,
            Socket to,
            Duration roundTrip,
            Optional<ShapedLink> link,
            LongAdder bytes,
            Optional<Consumer<ByteBuffer>> tap) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream sent = untilNetworkChanges(from.getInputStream(), tap);
            // TCP's handshake.
            Thread.sleep(roundTrip);
            if (link.isPresent()) {
                link.get().copy(sent, to.getOutputStream(), bytes::add);
            } else {
                copyAtOnce(sent, to.getOutputStream(), bytes);
            }
        } catch (IOException e) {
            // One side has hung up.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private InputStream untilNetworkChanges(InputStream sent, Optional<Consumer<ByteBuffer>> tap) {
        int own = network.get();
        return new FilterInputStream(sent) {
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                int count = in.read(into, offset, length);
                while (count >= 0 && network.get() != own) {
                    count = in.read(into, offset, length);
                }
                if (count > 0 && tap.isPresent()) {
                    tap.get().accept(ByteBuffer.wrap(into, offset, count));
                }
                return count;
            }
        };
    }

    private static void copyAtOnce(InputStream from, OutputStream to, LongAdder bytes) throws IOException {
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
