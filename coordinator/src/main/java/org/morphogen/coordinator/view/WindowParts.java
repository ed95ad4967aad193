package org.morphogen.coordinator.view;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The headers, or the access lists, of the blocks in a view's windows. Each is fetched when it is first asked for, from the execution client or else
 * from the blocks that this coordinator has kept, so that every coordinator has them, leader or not. However often clients
 * ask, each is fetched once, and one that cannot be had is tried again only after a pause. Thread-safe.
 */
public final class WindowParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WindowParts.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final long MAX_BYTES = 64 << 20;

    private final Part part;
    private final Optional<NodeFeed> node;
    private final List<BlockSource> kept;
    private final InstantSource clock;
    private final Map<Bytes32, ByteString> parts = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_BYTES)
            .weigher((Bytes32 _, ByteString bytes) -> bytes.size())
            .<Bytes32, ByteString>build()
            .asMap();
    private final ReentrantLock fetching = new ReentrantLock();
    private final Map<Bytes32, Instant> tried = new HashMap<>();

    /** A block of a window; the oldest has no parent there. */
    private record Listed(BlockInfo block, Optional<BlockInfo> parent) {}

    /** What is served of a block. */
    public enum Part {
        HEADER,
        /** Compressed; empty if it does not fit into a message. */
        ACCESS_LIST
    }

    /** Takes over the feed. */
    public WindowParts(Part part, Optional<NodeFeed> node, List<BlockSource> kept, InstantSource clock) {
        this.part = part;
        this.node = node;
        this.kept = List.copyOf(kept);
        this.clock = clock;
    }

    /** Returns the parts of those wanted blocks that the view lists, as far as they can be had. */
    List<ByteString> find(ClusterView view, Predicate<BlockInfo> isWanted) throws InterruptedException {
        Map<Bytes32, Listed> listed = listed(view);
        List<Bytes32> wanted = listed.values().stream()
                .map(Listed::block)
                .filter(isWanted)
                .map(BlockInfo::hash)
                .toList();
        if (!parts.keySet().containsAll(wanted) && fetching.tryLock(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            try {
                parts.keySet().retainAll(listed.keySet());
                tried.keySet().retainAll(listed.keySet());
                fetch(wanted.stream().filter(this::isDue).map(listed::get).toList());
            } finally {
                fetching.unlock();
            }
        }
        return wanted.stream()
                .flatMap(hash -> Stream.ofNullable(parts.get(hash)))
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
        return !parts.containsKey(hash)
                && !clock.instant()
                        .isBefore(tried.getOrDefault(hash, Instant.EPOCH).plus(RETRY_PAUSE));
    }

    private void fetch(List<Listed> blocks) throws InterruptedException {
        Map<Bytes32, ByteString> ofNode = fromNode(blocks);
        for (Listed one : blocks) {
            Bytes32 hash = one.block().hash();
            Optional.ofNullable(ofNode.get(hash))
                    .or(() -> fromKept(one))
                    .ifPresent(rlp -> parts.put(hash, part == Part.HEADER ? rlp : packed(rlp)));
            tried.put(hash, clock.instant());
        }
    }

    private static ByteString packed(ByteString rlp) {
        ByteString.Output packed = ByteString.newOutput();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            rlp.writeTo(gzip);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.size() > Limits.MAX_ANSWER_ROW_BYTES ? ByteString.EMPTY : packed.toByteString();
    }

    private Map<Bytes32, ByteString> fromNode(List<Listed> blocks) throws InterruptedException {
        if (node.isEmpty() || blocks.isEmpty()) {
            return Map.of();
        }
        List<Long> numbers =
                blocks.stream().map(one -> one.block().number()).distinct().toList();
        try {
            return part == Part.HEADER
                    ? node.get().rawHeaders(numbers)
                    : node.get().rawAccessLists(numbers);
        } catch (MorphogenException e) {
            LOG.debug("The execution client gave no {}. {}", part, e.explain());
            return Map.of();
        }
    }

    private Optional<ByteString> fromKept(Listed one) {
        try {
            return one.parent().stream()
                    .flatMap(parent -> kept.stream().flatMap(source -> source.after(parent).stream()))
                    .filter(changes -> changes.block().equals(one.block()))
                    .flatMap(changes -> (part == Part.HEADER
                                    ? changes.raw().header()
                                    : changes.raw().accessList())
                            .stream())
                    .findFirst();
        } catch (MorphogenException e) {
            LOG.debug("The kept blocks gave no {}. {}", part, e.explain());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        node.ifPresent(NodeFeed::close);
    }
}
