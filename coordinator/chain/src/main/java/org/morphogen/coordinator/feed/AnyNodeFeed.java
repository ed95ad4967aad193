package org.morphogen.coordinator.feed;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Takes blocks from one of several execution clients, and from the next one when it fails, has had no new block for a
 * while, or reports something wrong. Not thread-safe.
 */
public final class AnyNodeFeed implements NodeFeed {
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    private final List<NodeFeed> nodes;
    private final InstantSource clock;
    private int current;

    /**
     * Creates a feed that begins with the first execution client.
     *
     * @param nodes at least one; closed with this feed
     */
    public AnyNodeFeed(List<? extends NodeFeed> nodes, InstantSource clock) {
        this.nodes = List.copyOf(nodes);
        this.clock = clock;
    }

    private interface Question<T> {
        T ask(NodeFeed node) throws InterruptedException;
    }

    @Override
    public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException {
        FeedStep step = ask(node -> node.next(applied, scope, wait));
        if (step instanceof FeedStep.Nothing(OptionalLong newest) && newest.isPresent() && isOld(newest.getAsLong())) {
            current++;
        }
        return step;
    }

    private boolean isOld(long seconds) {
        return clock.instant().getEpochSecond() - seconds > LONGEST_SILENCE.toSeconds();
    }

    @Override
    public void reject(BlockInfo block) {
        nodes.get(Math.floorMod(current, nodes.size())).reject(block);
        current++;
    }

    @Override
    public Optional<BlockInfo> block(long number, Duration wait) throws InterruptedException {
        return ask(node -> node.block(number, wait));
    }

    @Override
    public Map<Bytes32, ByteString> rawHeaders(List<Long> numbers) throws InterruptedException {
        return expect(numbers.size(), ask(node -> node.rawHeaders(numbers)));
    }

    @Override
    public Map<Bytes32, ByteString> rawAccessLists(List<Long> numbers) throws InterruptedException {
        return expect(numbers.size(), ask(node -> node.rawAccessLists(numbers)));
    }

    /** Asks all execution clients if need be: one may lag, or have pruned the block. */
    @Override
    public Optional<ByteString> rawBlock(long number, Bytes32 hash) throws InterruptedException {
        for (int asked = 0; asked < nodes.size(); asked++) {
            Optional<ByteString> found = ask(node -> node.rawBlock(number, hash));
            if (found.isPresent()) {
                return found;
            }
            current++;
        }
        return Optional.empty();
    }

    private Map<Bytes32, ByteString> expect(int count, Map<Bytes32, ByteString> found) {
        if (found.size() < count) {
            // This execution client may lag, so try the next.
            current++;
        }
        return found;
    }

    @Override
    public OptionalLong newestBlock() throws InterruptedException {
        return ask(BlockFeed::newestBlock);
    }

    /** Asks one execution client after the other until one answers; fails as the last one did if none does. */
    private <T> T ask(Question<T> question) throws InterruptedException {
        for (int failed = 1; ; failed++) {
            try {
                return question.ask(nodes.get(Math.floorMod(current, nodes.size())));
            } catch (MorphogenException e) {
                current++;
                if (failed == nodes.size()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        nodes.forEach(BlockFeed::close);
    }
}
