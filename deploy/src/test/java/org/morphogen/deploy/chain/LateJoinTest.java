package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.admin.cli.SnapshotCommand;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.fixture.Waits;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.FetchBlockRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import picocli.CommandLine;

/** A party joins one whose own snapshot is of no use, and starts after its execution client has lost the blocks. */
@Tag("long")
class LateJoinTest {
    private static final long SEED = 20261230;

    @TempDir
    private Path folder;

    private final GeneratedChain chain = new GeneratedChain(SEED, 300);

    @Test
    void itReachesTheSameRowsFromACopyAndTheArchive() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "0123456789abcdef\r\n");
        ClusterPlan plan = new ClusterPlan(Path.of("..", "morphogen"), folder, 1, 1, new ByteSize(64 << 20));
        append(70);
        try (GeneratedChainServer ethereum = new GeneratedChainServer(chain);
                LocalCluster cluster = new LocalCluster(plan);
                PartyParts first = new PartyParts(cluster.party(0), ethereum.url());
                PartyParts second = new PartyParts(cluster.party(1), ethereum.url())) {
            Endpoint name = first.party().coordinator();
            start(first, "joinToken: " + token + "\n");
            Progress.publish(first.party(), chain, 1);
            follow(first, 40);

            Path out = second.party().snapshots().resolve("joined");
            assertThat(new CommandLine(new SnapshotCommand())
                            .execute("fetch", name.toString(), "--token-file=" + token, "--out=" + out))
                    .isEqualTo(ExitCode.OK);
            assertThat(new CommandLine(new SnapshotCommand())
                            .execute("verify", out.toString(), "--ethereum-node=" + ethereum.url()))
                    .isEqualTo(ExitCode.OK);
            assertThat(SnapshotDirectory.open(out).manifest().saved()).isPresent();
            follow(first, 110);

            start(second, "otherParty:\n  coordinators: [\"%1$s\"]\n  blockArchives: [\"%1$s\"]\n".formatted(name));
            try (PartyAdminClient admin = new PartyAdminClient(second.party())) {
                admin.awaitNodes(1, Waits.TIMEOUT);
                admin.publish("joined", _ -> {});
            }
            assertThat(Progress.window(awaitHead(second)).getLast())
                    .isEqualTo(Progress.window(awaitHead(first)).getLast());
            Progress.assertSameChunks(awaitHead(first), awaitHead(second), "seed " + SEED);
        }
    }

    private static void start(PartyParts parts, String settings) throws IOException {
        Files.writeString(parts.party().coordinatorSettings(), settings, StandardOpenOption.APPEND);
        parts.startZooKeeper();
        parts.startCoordinator();
        parts.startNode(0);
    }

    private void append(int blocks) {
        for (int block = 0; block < blocks; block++) {
            chain.append(new GeneratedChain.Plan(2, 0, 0));
        }
    }

    /** Adds blocks, and waits until the party serves and has archived them. */
    private void follow(PartyParts parts, int blocks) {
        append(blocks - 5);
        BlockInfo parent = chain.last().info();
        // The archive keeps the last few blocks in memory before they are on disk.
        append(5);
        awaitHead(parts);
        FetchBlockRequest request = FetchBlockRequest.newBuilder()
                .setParentNumber(parent.number())
                .setParentHash(DeltaCodec.bytes(parent.hash()))
                .build();
        ManagedChannel channel =
                GrpcChannels.channel(parts.party().coordinator(), TlsSettings.NONE, Thread::startVirtualThread);
        try {
            await("the archive")
                    .until(() -> BlockArchiveServiceGrpc.newBlockingStub(channel)
                            .fetch(request)
                            .hasNext());
        } finally {
            channel.shutdownNow();
        }
    }

    private PartyStatus awaitHead(PartyParts parts) {
        return Progress.awaitHead(parts.party(), chain.last(), "seed " + SEED);
    }
}
