package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.settings.CommandLines;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.AdoptRequest;
import org.morphogen.protocol.v1.AdoptResponse;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationList;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** The snapshot's manifest is lost, and a file stands where its spare copies belong, so that no repair can finish. */
class AdminRemediesTest {
    @TempDir
    private Path root;

    private final StringWriter out = new StringWriter();
    private Server server;
    private AdminRemedies remedies;

    @BeforeEach
    void start() throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("../src/test/resources/releases/0.6.0-parties.zip"))) {
            FolderArchive.read(archive, root);
        }
        PartyFolder folder = new PartyFolder(root.resolve("a"));
        Path manifest = folder.firstSnapshot().resolve("manifest.json");
        Leader leader = new Leader(Sha256.of(Files.readAllBytes(manifest)));
        Files.delete(manifest);
        Files.createFile(folder.root().resolve("manifests"));
        server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(),
                        List.of(leader),
                        Thread::startVirtualThread)
                .start();
        remedies = new AdminRemedies(
                Machines.alone(
                        new AdminSettings(List.of(new Endpoint("127.0.0.1", server.getPort())), TlsSettings.NONE)),
                new ManifestRepair(folder, _ -> {}),
                new PartyProgress(CommandLines.options("--other=pir.b.example"), new PrintWriter(out)));
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    void aFailedRepairIsReportedAndDoesNotEndHealing() {
        assertThat(remedies.repairManifests()).isFalse();

        assertThat(out.toString()).contains("warning: A manifest cannot be restored");
    }

    @Test
    @Tag("slow")
    void theRecordsAreRebuiltDespiteAFailedRepair() {
        remedies.adopt();

        assertThat(out.toString()).containsSubsequence("A manifest cannot be restored", "records have been rebuilt");
    }

    private static final class Leader extends AdminServiceGrpc.AdminServiceImplBase {
        private final Bytes32 digest;

        Leader(Bytes32 digest) {
            this.digest = digest;
        }

        @Override
        public void generations(GenerationsRequest request, StreamObserver<GenerationList> reply) {
            reply.onNext(GenerationList.newBuilder()
                    .addGenerations(GenerationInfo.newBuilder()
                            .setState(GenerationInfo.State.SERVING)
                            .setSnapshot("first")
                            .setSnapshotDigest(ByteString.fromHex(digest.hex())))
                    .build());
            reply.onCompleted();
        }

        @Override
        public void adopt(AdoptRequest request, StreamObserver<AdoptResponse> reply) {
            reply.onNext(AdoptResponse.getDefaultInstance());
            reply.onCompleted();
        }
    }
}
