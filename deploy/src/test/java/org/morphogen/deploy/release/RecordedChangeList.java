package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A block's change list, as a release's coordinator stored it. */
record RecordedChangeList(BlockInfo block, ByteString unpacked) {
    static RecordedChangeList read(Path snapshots, BlockInfo block) throws IOException {
        String name = ".*/\\.change-lists-[^/]*/" + block.hash().hex() + "-.*";
        try (Stream<Path> files =
                Files.find(snapshots, 2, (file, _) -> file.toString().matches(name))) {
            return new RecordedChangeList(
                    block,
                    unpack(ByteString.copyFrom(
                            Files.readAllBytes(files.findFirst().orElseThrow()))));
        }
    }

    void requireServedBy(LocalParty party) {
        ManagedChannel channel = GrpcChannels.channel(party.coordinator(), TlsSettings.NONE, Runnable::run);
        try {
            List<ByteString> parts = new ArrayList<>();
            ClusterViewServiceGrpc.newBlockingStub(channel)
                    .getChangeList(GetChangeListRequest.newBuilder()
                            .setBlockHash(ByteString.copyFrom(block.hash().bytes()))
                            .build())
                    .forEachRemaining(part -> parts.add(part.getData()));
            assertThat(unpack(ByteString.copyFrom(parts))).isNotEmpty().isEqualTo(unpacked);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ByteString unpack(ByteString packed) {
        try (InputStream in = new GZIPInputStream(packed.newInput())) {
            return ByteString.readFrom(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
