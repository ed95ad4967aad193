package org.morphogen.coordinator.generation.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestParty;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.coordinator.feed.RawChain;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.transport.Endpoint;

/** A coordinator in front of an execution client, as wallets call it. */
@Tag("slow")
class GetBlockTest {
    private static final long HEAD = 400;

    /** More than the buffers of a connection hold. */
    private static final int RECEIPT_BYTES = 6 << 20;

    @TempDir
    Path folder;

    private final RawChain chain = new RawChain(HEAD, RECEIPT_BYTES);
    private JsonRpcServer node;
    private TestParty party;
    private Endpoint web;

    @BeforeEach
    void startParty() throws IOException {
        node = new JsonRpcServer(chain);
        party = new TestParty(folder);
        party.follow(node.url(), 4);
        party.writeSnapshot("first", chain.block(HEAD));
        party.startNodes("n1", "n2");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            web = new Endpoint("127.0.0.1", free.getLocalPort());
        }
        party.acceptBrowsers(web);
        party.startCoordinator("c1");
        party.publish("first");
        party.awaitView("c1", view -> view.hasServing() && view.getServesBlocks());
    }

    @AfterEach
    void stopParty() {
        party.close();
        node.close();
    }

    @Test
    void blocksOfManyPartsComeOverGrpcAndWebSocket() throws Exception {
        for (long number : List.of(HEAD, 1L)) {
            // A fetch that outlasts the first call's wait goes on, and a wallet asks again.
            byte[] block = await().atMost(Duration.ofMinutes(2))
                    .until(() -> party.unpacked("c1", stub -> stub.getBlock(request(number))), got -> got.length > 0);
            assertThat(block).isEqualTo(chain.payload(number));
            assertThat(overWebSocket(request(number))).isEqualTo(chain.payload(number));
        }
        GetBlockRequest unknown = request(1).toBuilder().setBlockNumber(2).build();
        assertThat(party.unpacked("c1", stub -> stub.getBlock(unknown))).isEmpty();
        assertThatThrownBy(() -> party.unpacked("c1", stub -> stub.getBlock(GetBlockRequest.getDefaultInstance())))
                .hasMessageContaining("block_hash: must have 32 bytes");
    }

    @Test
    void finalityAloneMakesANewView() {
        chain.tag("safe", HEAD - 1);
        chain.tag("finalized", HEAD - 2);

        ClusterView view = party.awaitView("c1", now -> now.hasSafeBlock() && now.hasFinalizedBlock());

        assertThat(view.getSafeBlock()).isEqualTo(HEAD - 1);
        assertThat(view.getFinalizedBlock()).isEqualTo(HEAD - 2);
        assertThat(view.getBlobSchedule().getMax()).isEqualTo(9);
        assertThat(view.getServing().getChangeListsList()).as("without tries").isEmpty();
    }

    private GetBlockRequest request(long number) {
        return GetBlockRequest.newBuilder()
                .setBlockNumber(number)
                .setBlockHash(DeltaCodec.bytes(chain.block(number).hash()))
                .build();
    }

    private byte[] overWebSocket(GetBlockRequest request) throws Exception {
        Parts parts = new Parts();
        try (HttpClient http = HttpClient.newHttpClient()) {
            WebSocket socket = http.newWebSocketBuilder()
                    .subprotocols("morphogen")
                    .buildAsync(URI.create("ws://" + web + "/morphogen.v1.ClusterViewService/GetBlock"), parts)
                    .get();
            socket.sendBinary(ByteBuffer.wrap(request.toByteArray()), true).get();
            ByteString packed = ByteString.EMPTY;
            for (ByteString message : parts.closed.get()) {
                packed = packed.concat(BlockPart.parseFrom(message).getData());
            }
            socket.abort();
            return new GZIPInputStream(packed.newInput()).readAllBytes();
        }
    }

    /** Collects the binary messages of a call, and asks for one piece at a time. */
    private static final class Parts implements WebSocket.Listener {
        private final CompletableFuture<List<ByteString>> closed = new CompletableFuture<>();
        private final List<ByteString> messages = new ArrayList<>();
        private ByteString begun = ByteString.EMPTY;

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            begun = begun.concat(ByteString.copyFrom(data));
            if (last) {
                messages.add(begun);
                begun = ByteString.EMPTY;
            }
            socket.request(1);
            return CompletableFuture.completedFuture(data);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.complete(messages);
            return closed;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            closed.completeExceptionally(error);
        }
    }
}
