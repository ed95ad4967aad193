package org.morphogen.bench.transport;

import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.morphogen.bench.endtoend.RandomSnapshot;
import org.morphogen.bench.endtoend.RandomTable;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.bench.measure.Spread;
import org.morphogen.coordinator.cluster.transfer.SnapshotEndpoint;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.cluster.transfer.SnapshotParts;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.pull.Replicas;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.part.PartEndpoint;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * Measures how long it takes until four nodes, two replicas of each shard, have a snapshot on disk. Its rows are
 * random, so they do not pack. The coordinator and all nodes share this machine, and the coordinator's link is the
 * limit. The baseline is how version 0.2 did it: each node takes whole files from the coordinator.
 */
public final class TransportBench implements AutoCloseable {
    /** 400 Mbit/s. */
    private static final ByteSize LINK = new ByteSize(50_000_000);

    private static final int REPLICAS = 2;
    private static final int ROW_BYTES = 256;

    private final LimitedLink link = new LimitedLink(LINK);
    private final Manifest manifest;
    private final List<LoadingNode> nodes = new ArrayList<>();
    private final List<Server> coordinators = new ArrayList<>();
    private final List<Double> sent = new ArrayList<>();

    /** Writes a snapshot of about {@code bytes} bytes and starts the coordinator and the nodes. */
    public TransportBench(Path folder, long bytes) throws IOException {
        Path snapshots = folder.resolve("snapshots");
        // A shard is a table here.
        manifest = RandomSnapshot.write(
                snapshots.resolve("noise"),
                List.of(new RandomTable("a", ROW_BYTES, bytes / 2, 1), new RandomTable("b", ROW_BYTES, bytes / 2, 1)));
        for (int i = 0; i < REPLICAS * manifest.tables().size(); i++) {
            nodes.add(new LoadingNode(
                    folder.resolve("node-" + i), manifest.tables().get(i / REPLICAS)));
        }
        SnapshotLibrary library = new SnapshotLibrary(snapshots);
        BindableService files = link.behind(new SnapshotEndpoint(library));
        coordinators.add(start(files, List.of()));
        coordinators.add(start(
                files, List.of(link.behind(new PartEndpoint(new SnapshotParts(library), SnapshotParts.MAX_AT_ONCE)))));
    }

    private static Server start(BindableService files, List<BindableService> inside) throws IOException {
        return GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(files),
                        inside,
                        Thread::startVirtualThread)
                .start();
    }

    /** Brings the snapshot to the nodes in both ways, by turns. */
    public Iterations run(int rounds) throws Exception {
        return Iterations.run(0, rounds, () -> load(coordinators.getFirst(), false), () -> {
            double matrix = load(coordinators.getLast(), true);
            return sent.add(matrix);
        });
    }

    /** Returns how often the coordinator sent the matrix to the nodes that help each other. */
    public Spread sent() {
        return Spread.of(sent);
    }

    /** Brings the snapshot to all nodes. Returns what the coordinator sent for it, as a multiple of the matrix. */
    private double load(Server coordinator, boolean together) throws IOException {
        link.takeSent();
        Endpoint source = new Endpoint("127.0.0.1", coordinator.getPort());
        Bytes32 snapshot = ManifestCodec.digest(ManifestCodec.encode(manifest));
        try (ExecutorService threads = Executors.newFixedThreadPool(nodes.size())) {
            List<CompletableFuture<Void>> loads = IntStream.range(0, nodes.size())
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> nodes.get(i).load(snapshot, source, together ? replicas(i) : Replicas.NONE), threads))
                    .toList();
            loads.forEach(CompletableFuture::join);
        }
        for (LoadingNode node : nodes) {
            node.clear();
        }
        return link.takeSent() / (double) matrixBytes();
    }

    /** Returns the other node that has the same table. */
    private Replicas replicas(int node) {
        int place = node % REPLICAS;
        return new Replicas(List.of(nodes.get(place == 0 ? node + 1 : node - 1).endpoint()), place);
    }

    private long matrixBytes() {
        return manifest.tables().stream()
                .mapToLong(table -> table.ways() * table.rowsPerWay() * table.rowBytes())
                .sum();
    }

    @Override
    public void close() {
        nodes.forEach(LoadingNode::close);
        coordinators.forEach(Server::shutdownNow);
    }
}
