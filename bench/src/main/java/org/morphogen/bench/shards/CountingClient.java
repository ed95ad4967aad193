package org.morphogen.bench.shards;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.bench.sizing.HalfHour;
import org.morphogen.bench.wallet.MeteredNode;
import org.morphogen.bench.wave.Table;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.QueryObserver;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/**
 * Reads from two parties, and counts what the busiest node of one scans in each round trip. It runs in a process of its own,
 * so that it can have another release's client library, and so it uses only what the last release has.
 */
public final class CountingClient implements QueryObserver {
    private static final int READS = 4;

    private final List<MeteredNode> nodes;
    private final long[] scanned;
    private int roundTrip = -1;
    private long busiestBytes;

    private CountingClient(List<MeteredNode> nodes) {
        this.nodes = nodes;
        this.scanned = new long[nodes.size()];
    }

    /**
     * Takes the client's settings, the state root and each node's address for metrics. Prints the busiest nodes' bytes and the client's, for
     * accounts and then for estimates.
     */
    public static void main(String[] arguments) {
        CountingClient counter = new CountingClient(Stream.of(arguments)
                .skip(2)
                .map(Endpoint::parse)
                .map(monitoring -> new MeteredNode(0, monitoring, monitoring))
                .toList());
        ClientSettings settings =
                SettingsFile.load(Path.of(arguments[0]), ClientSettings.class).withMaxAge(Duration.ZERO);
        HeaderSource headers = (_, _) -> Optional.of(Bytes32.of(HexFormat.of().parseHex(arguments[1])));
        try (MorphogenClient client = MorphogenClient.connect(settings, headers, counter)) {
            IntConsumer account = _ -> client.account(Address.of(new byte[20]));
            account.accept(0);
            System.out.println(
                    counter.count(client, account) + " " + counter.count(client, replica -> estimate(client, replica)));
        }
    }

    private static void estimate(MorphogenClient client, int replica) {
        for (WaveShape shape : HalfHour.CURRENT.estimate()) {
            var _ = client.atBlock(client.newest().block().number())
                    .wave(new Wave(shape, List.of(), List.of(), Map.of(), _ -> false, replica, System.nanoTime()));
        }
    }

    private String count(MorphogenClient client, IntConsumer read) {
        long scansBefore = endRoundTrip();
        long bytesBefore = client.bytesSent() + client.bytesReceived();
        IntStream.range(0, READS).forEach(read);
        return (endRoundTrip() - scansBefore) / READS + " "
                + (client.bytesSent() + client.bytesReceived() - bytesBefore) / READS;
    }

    /** The first query of a round trip leaves only when all those of the one before are answered. */
    @Override
    public synchronized void beforeSending(int party, Endpoint node, QueryRequest request) {
        int next = Table.named(request.getTable()).roundTrip();
        if (next != roundTrip) {
            var _ = endRoundTrip();
            roundTrip = next;
        }
    }

    /** Returns the busiest nodes' bytes so far. */
    private synchronized long endRoundTrip() {
        long most = 0;
        for (int i = 0; i < scanned.length; i++) {
            long before = scanned[i];
            try {
                scanned[i] = Math.round(nodes.get(i).metric("morphogen_scanned_bytes_total"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            most = Math.max(most, scanned[i] - before);
        }
        busiestBytes += most;
        return busiestBytes;
    }
}
