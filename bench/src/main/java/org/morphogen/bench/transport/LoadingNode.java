package org.morphogen.bench.transport;

import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.handover.SendingPace;
import org.morphogen.node.pull.ArrivingChunk;
import org.morphogen.node.pull.ChunkCopy;
import org.morphogen.node.pull.ChunkDownloader;
import org.morphogen.node.pull.HeldParts;
import org.morphogen.node.pull.Replicas;
import org.morphogen.node.pull.SnapshotSources;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.server.part.PartEndpoint;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** The part of a shard node that brings chunks to its disk, and gives other nodes what it has. */
final class LoadingNode implements AutoCloseable {
    /** As many as a node downloads at once. */
    private static final int CHUNKS_AT_ONCE = 4;

    private final Path folder;
    private final TableManifest table;
    private final Map<ChunkId, ArrivingChunk> arriving = new ConcurrentHashMap<>();
    private final Server server;

    /** Starts a node whose shard is a whole table. */
    LoadingNode(Path folder, TableManifest table) throws IOException {
        this.folder = folder;
        this.table = table;
        HeldParts parts = new HeldParts((snapshot, chunk) -> Stream.of(copy(chunk)), new SendingPace(Optional.empty()));
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(),
                        List.of(new PartEndpoint(parts, HeldParts.MAX_AT_ONCE)),
                        Thread::startVirtualThread)
                .start();
    }

    Endpoint endpoint() {
        return new Endpoint("127.0.0.1", server.getPort());
    }

    /** Downloads all chunks. */
    void load(Bytes32 snapshot, Endpoint coordinator, Replicas replicas) {
        try (SnapshotSources sources = SnapshotSources.open(
                        snapshot, List.of(coordinator), TlsSettings.NONE, Thread::startVirtualThread);
                ExecutorService threads = Executors.newFixedThreadPool(CHUNKS_AT_ONCE)) {
            ChunkDownloader downloader = new ChunkDownloader(sources, UnfinishedDiskFile::open, arriving);
            List<CompletableFuture<Void>> chunks = table.chunks().stream()
                    .map(entry -> {
                        ChunkId id = new ChunkId(table.name(), entry.way(), entry.index());
                        ChunkCopy copy = copy(id);
                        ChunkDownloader.Target target = new ChunkDownloader.Target(
                                id, copy.parts(), entry.sha256(), copy.unfinished(), copy.complete(), replicas);
                        return CompletableFuture.runAsync(() -> downloader.pull(target), threads);
                    })
                    .toList();
            chunks.forEach(CompletableFuture::join);
        }
    }

    /** Deletes all chunks. */
    void clear() throws IOException {
        for (var chunk : table.chunks()) {
            Files.delete(folder.resolve(chunk.file()));
        }
    }

    private ChunkCopy copy(ChunkId chunk) {
        Path file = folder.resolve(chunk.fileName());
        return new ChunkCopy(
                new ChunkParts(table.rowBytes(), table.geometry().bytes(chunk.index())),
                Optional.ofNullable(arriving.get(chunk)),
                file.resolveSibling(file.getFileName() + ".part"),
                file);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
