package org.morphogen.coordinator.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;

class WindowPartsTest {
    private final List<List<Long>> asked = new ArrayList<>();
    private Instant now = Instant.EPOCH.plusSeconds(100);
    private long newestAtNode = 11;

    private final WindowParts headers =
            new WindowParts(WindowParts.Part.HEADER, Optional.of(new Node()), List.of(), () -> now);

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
                    .collect(Collectors.toMap(WindowPartsTest::hash, WindowPartsTest::header));
        }

        @Override
        public Map<Bytes32, ByteString> rawAccessLists(List<Long> numbers) {
            return Map.of(hash(10), ByteString.copyFrom(new byte[100_000]));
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

    private static Predicate<BlockInfo> numbered(Long... numbers) {
        return block -> List.of(numbers).contains(block.number());
    }

    @Test
    void accessListsAreCompressed() throws IOException, InterruptedException {
        WindowParts lists =
                new WindowParts(WindowParts.Part.ACCESS_LIST, Optional.of(new Node()), List.of(), () -> now);

        ByteString packed = lists.find(view(10, 11), numbered(10L)).getFirst();

        assertThat(packed.size()).isLessThan(1000);
        assertThat(new GZIPInputStream(packed.newInput())).hasBinaryContent(new byte[100_000]);
        assertThat(lists.find(view(10, 11), numbered(11L))).isEmpty();
    }

    @Test
    void clientsCannotMakeItAskTheNodeMoreThanOnceOrOutsideTheWindow() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            assertThat(headers.find(view(10, 12), numbered(5L, 10L, 11L, 12L)))
                    .containsExactlyInAnyOrder(header(10), header(11));
        }
        newestAtNode = 12;
        now = now.plusSeconds(1);

        assertThat(headers.find(view(11, 12), numbered(10L, 11L, 12L)))
                .containsExactlyInAnyOrder(header(11), header(12));
        assertThat(asked).containsExactly(List.of(10L, 11L, 12L), List.of(12L));
    }
}
