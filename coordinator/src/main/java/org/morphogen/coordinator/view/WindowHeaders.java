package org.morphogen.coordinator.view;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The headers of the blocks in a view's windows. Each is fetched when it is first asked for, from the execution client or else
 * from the blocks that this coordinator has kept, so that every coordinator has them, leader or not. However often clients
 * ask, a header is fetched once, and one that cannot be had is tried again only after a pause. Thread-safe.
 */
public final class WindowHeaders implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WindowHeaders.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final Optional<NodeFeed> node;
    private final List<BlockSource> kept;
    private final InstantSource clock;
    private final Map<Bytes32, ByteString> headers = new ConcurrentHashMap<>();
    private final ReentrantLock fetching = new ReentrantLock();
    private final Map<Bytes32, Instant> tried = new HashMap<>();

    /** A block of a window; the oldest has no parent there. */
    private record Listed(BlockInfo block, Optional<BlockInfo> parent) {}

    /** Takes over the feed. */
    public WindowHeaders(Optional<NodeFeed> node, List<BlockSource> kept, InstantSource clock) {
        this.node = node;
        this.kept = List.copyOf(kept);
        this.clock = clock;
    }

    /** Returns the headers of the blocks with these numbers that the view lists, as far as they can be had. */
    List<ByteString> find(ClusterView view, Set<Long> numbers) throws InterruptedException {
        Map<Bytes32, Listed> listed = listed(view);
        List<Bytes32> wanted = listed.values().stream()
                .map(Listed::block)
                .filter(block -> numbers.contains(block.number()))
                .map(BlockInfo::hash)
                .toList();
        if (!headers.keySet().containsAll(wanted) && fetching.tryLock(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            try {
                headers.keySet().retainAll(listed.keySet());
                tried.keySet().retainAll(listed.keySet());
                fetch(wanted.stream().filter(this::isDue).map(listed::get).toList());
            } finally {
                fetching.unlock();
            }
        }
        return wanted.stream()
                .flatMap(hash -> Stream.ofNullable(headers.get(hash)))
                .toList();
    }

    private static Map<Bytes32, Listed> listed(ClusterView view) {
        Map<Bytes32, Listed> listed = new HashMap<>();
        for (ServedGeneration generation : Iterables.concat(view.getEarlierList(), List.of(view.getServing()))) {
            Optional<BlockInfo> parent = Optional.empty();
            for (EpochBinding epoch : generation.getWindowList()) {
                BlockInfo block = new BlockInfo(
                        epoch.getBlockNumber(),
                        Bytes32.of(epoch.getBlockHash().toByteArray()),
                        Bytes32.of(epoch.getStateRoot().toByteArray()));
                listed.putIfAbsent(block.hash(), new Listed(block, parent));
                parent = Optional.of(block);
            }
        }
        return listed;
    }

    private boolean isDue(Bytes32 hash) {
        return !headers.containsKey(hash)
                && !clock.instant()
                        .isBefore(tried.getOrDefault(hash, Instant.EPOCH).plus(RETRY_PAUSE));
    }

    private void fetch(List<Listed> blocks) throws InterruptedException {
        Map<Bytes32, ByteString> ofNode = fromNode(blocks);
        for (Listed one : blocks) {
            Bytes32 hash = one.block().hash();
            Optional.ofNullable(ofNode.get(hash)).or(() -> fromKept(one)).ifPresent(rlp -> headers.put(hash, rlp));
            tried.put(hash, clock.instant());
        }
    }

    private Map<Bytes32, ByteString> fromNode(List<Listed> blocks) throws InterruptedException {
        try {
            return node.isEmpty() || blocks.isEmpty()
                    ? Map.of()
                    : node.get()
                            .rawHeaders(blocks.stream()
                                    .map(one -> one.block().number())
                                    .distinct()
                                    .toList());
        } catch (MorphogenException e) {
            LOG.debug("The execution client gave no headers. {}", e.explain());
            return Map.of();
        }
    }

    private Optional<ByteString> fromKept(Listed one) {
        try {
            return one.parent().stream()
                    .flatMap(parent -> kept.stream().flatMap(source -> source.after(parent).stream()))
                    .filter(changes -> changes.block().equals(one.block()))
                    .flatMap(changes -> changes.raw().header().stream())
                    .findFirst();
        } catch (MorphogenException e) {
            LOG.debug("The kept blocks gave no header. {}", e.explain());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        node.ifPresent(NodeFeed::close);
    }
}
