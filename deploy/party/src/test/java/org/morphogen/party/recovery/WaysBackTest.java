package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.hash.Bytes32;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.servers.Supervisor;
import org.morphogen.party.settings.CommandLines;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.status.Loss;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.Fallback;
import org.morphogen.protocol.v1.FallbackList;
import org.morphogen.protocol.v1.ListFallbacksRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** The order of the ways back for a state of mainnet's size, of which only the manifest exists. */
class WaysBackTest {
    private static final long BLOCKS_A_DAY = 7_200;
    private static final Manifest MAINNET = manifest(43);

    @TempDir
    private Path root;

    private final List<Fallback> fallbacks = new ArrayList<>();
    private Server leader;
    private WaysBack ways;

    @BeforeEach
    void start() throws IOException {
        leader = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(),
                        List.of(new Leader()),
                        Thread::startVirtualThread)
                .start();
        PartyFolder folder = new PartyFolder(root);
        Files.write(
                Files.createDirectories(folder.firstSnapshot()).resolve(Manifest.FILE), ManifestCodec.encode(MAINNET));
        PartyOptions options = CommandLines.options("--other=pir.b.example");
        PartyProgress progress = new PartyProgress(options, new PrintWriter(Writer.nullWriter()));
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        Supervisor supervisor = new Supervisor(root.resolve("no-launcher"), folder, _ -> {});
        SnapshotCommands commands = new SnapshotCommands(supervisor, folder);
        PartyServers servers =
                new PartyServers(supervisor, options.ports(), folder, progress, metrics, Optional.empty());
        ServerData data = new ServerData(folder);
        Download download = new Download(commands, data, progress);
        ways = new WaysBack(
                new AdminRemedies(
                        Machines.alone(new AdminSettings(
                                List.of(new Endpoint("127.0.0.1", leader.getPort())), TlsSettings.NONE)),
                        new ManifestRepair(folder, _ -> {}),
                        progress),
                new Rejoin(options, commands, servers, download, progress, metrics),
                download,
                data,
                commands,
                servers,
                progress);
    }

    @AfterEach
    void stop() {
        leader.shutdownNow();
    }

    @Test
    void yesterdaysBackupComesFirstAndASnapshotOfLastMonthLast() {
        fallbacks.add(copy("first", 30).build());
        fallbacks.add(copy("daily", 1).setAddress("/backups/daily").build());

        assertThat(shortestFirst()).containsExactly("the backup daily", "the other party", "its snapshot");
    }

    @Test
    void aStoreThatCannotBeListedStillComesBeforeARejoin() {
        fallbacks.add(copy("store", 1)
                .clearMatrixBytes()
                .setAddress("/backups")
                .setProblem("It cannot be listed.")
                .build());

        assertThat(shortestFirst()).containsExactly("the backup store", "the other party");
    }

    private List<String> shortestFirst() {
        return ways.list(Loss.ROWS, PartyStatus.getDefaultInstance()).stream()
                .sorted(Comparator.comparing(WayBack::time))
                .map(WayBack::name)
                .toList();
    }

    private static Fallback.Builder copy(String name, int daysOld) {
        return Fallback.newBuilder()
                .setName(name)
                .setMatrixBytes(MAINNET.matrixBytes())
                .setBlocksBehind(daysOld * BLOCKS_A_DAY);
    }

    private static Manifest manifest(int gibibytesPerWay) {
        int chunkRows = 1 << 25;
        List<ChunkEntry> chunks = new ArrayList<>();
        for (int way = 0; way < 3; way++) {
            for (int index = 0; index < gibibytesPerWay; index++) {
                String file = new ChunkId("state", way, index).fileName();
                chunks.add(new ChunkEntry(way, index, (long) index * chunkRows, chunkRows, file, Bytes32.ZERO));
            }
        }
        TableManifest table = new TableManifest(
                "state",
                "account-32",
                32,
                3,
                (long) gibibytesPerWay * chunkRows,
                chunkRows,
                1,
                TableSeeds.derive(new byte[1], "state", 3, 0),
                chunks);
        return new Manifest(
                Manifest.FORMAT,
                new BlockInfo(1, Bytes32.ZERO, Bytes32.ZERO),
                100,
                101,
                List.of(),
                List.of(),
                List.of(table),
                Optional.empty(),
                Optional.empty());
    }

    private final class Leader extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void listFallbacks(ListFallbacksRequest request, StreamObserver<FallbackList> reply) {
            reply.onNext(FallbackList.newBuilder().addAllFallbacks(fallbacks).build());
            reply.onCompleted();
        }
    }
}
