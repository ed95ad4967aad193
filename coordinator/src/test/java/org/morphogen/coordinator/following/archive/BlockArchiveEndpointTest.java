package org.morphogen.coordinator.following.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ForgetfulNode;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

/** One coordinator reads another's archive over the network. */
@Tag("slow")
class BlockArchiveEndpointTest {
    private static final BlockInfo FIRST = Chains.info('a', 1);

    @TempDir
    private Path folder;

    @Test
    void anotherCoordinatorReadsTheArchive() throws Exception {
        BlockArchive archive = new BlockArchive(folder);
        BlockChanges large = large();
        archive.add(large);
        archive.share(ForgetfulNode.block('a', 3, large.block()));
        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(new BlockArchiveEndpoint(archive)),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
        Endpoint at = new Endpoint("127.0.0.1", server.getPort());
        try (RemoteArchives remote =
                new RemoteArchives(to -> GrpcChannels.channel(to, TrustSettings.NONE, Thread::startVirtualThread))) {
            BlockSource source = remote.of(List.of(at)).getFirst();

            assertThat(source.after(FIRST)).contains(large);
            assertThat(source.after(large.block())).contains(ForgetfulNode.block('a', 3, large.block()));
            assertThat(source.after(Chains.info('a', 3))).isEmpty();

            GrpcServers.stop(server, Duration.ZERO);
            assertThatThrownBy(() -> source.after(FIRST)).hasMessageContaining(at.toString());
            assertThat(source.after(FIRST)).as("not asked again at once").isEmpty();
        } finally {
            server.shutdownNow();
        }
    }

    /** A block that takes several messages. */
    private static BlockChanges large() {
        Random random = new Random(1);
        List<SlotChange> slots = IntStream.range(0, 10_000)
                .mapToObj(number -> {
                    byte[] word = new byte[Bytes32.LENGTH];
                    random.nextBytes(word);
                    return new SlotChange(
                            AccountAddress.of(new byte[AccountAddress.LENGTH]),
                            Bytes32.parse("%064x".formatted(number)),
                            Optional.of(Bytes32.of(word)));
                })
                .toList();
        return new BlockChanges(Chains.info('a', 2), FIRST.hash(), List.of(), slots, List.of());
    }
}
