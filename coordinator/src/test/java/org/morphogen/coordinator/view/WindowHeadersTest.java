package org.morphogen.coordinator.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

class WindowHeadersTest {
    private final List<List<Long>> asked = new ArrayList<>();
    private Instant now = Instant.EPOCH.plusSeconds(100);
    private long newestAtNode = 11;

    private final WindowHeaders headers = new WindowHeaders(Optional.of(new Node()), List.of(), () -> now);

    private static ByteString header(long number) {
        return ByteString.copyFromUtf8("header " + number);
    }

    private static Bytes32 hash(long number) {
        return Keccak256.of(header(number).toByteArray());
    }

    private static ClusterView view(long first, long last) {
        ServedGeneration.Builder serving = ServedGeneration.newBuilder();
        LongStream.rangeClosed(first, last)
                .forEach(number -> serving.addWindowBuilder()
                        .setBlockNumber(number)
                        .setBlockHash(ByteString.copyFrom(hash(number).bytes()))
                        .setStateRoot(ByteString.copyFrom(Bytes32.ZERO.bytes())));
        return ClusterView.newBuilder().setServing(serving).build();
    }

    private final class Node implements NodeFeed {
        @Override
        public Map<Bytes32, ByteString> rawHeaders(List<Long> numbers) {
            asked.add(numbers.stream().sorted().toList());
            return numbers.stream()
                    .filter(number -> number <= newestAtNode)
                    .collect(Collectors.toMap(WindowHeadersTest::hash, WindowHeadersTest::header));
        }

        @Override
        public Optional<BlockInfo> block(long number, Duration wait) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @Test
    void clientsCannotMakeItAskTheNodeMoreThanOnceOrOutsideTheWindow() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            assertThat(headers.find(view(10, 12), Set.of(5L, 10L, 11L, 12L)))
                    .containsExactlyInAnyOrder(header(10), header(11));
        }
        newestAtNode = 12;
        now = now.plusSeconds(1);

        assertThat(headers.find(view(11, 12), Set.of(10L, 11L, 12L))).containsExactlyInAnyOrder(header(11), header(12));
        assertThat(asked).containsExactly(List.of(10L, 11L, 12L), List.of(12L));
    }
}
