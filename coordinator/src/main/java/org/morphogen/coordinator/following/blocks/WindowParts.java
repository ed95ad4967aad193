package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.transport.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The headers, or the access lists, of the blocks in a view's windows. Each is fetched when it is first asked for, from the
 * execution client or else from the blocks that this coordinator has kept, so that every coordinator has them, leader or not.
 * Thread-safe.
 */
final class WindowParts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WindowParts.class);

    private final Part part;
    private final FeedPool feed;
    private final List<BlockSource> kept;
    private final FetchCache<BlockInfo> cache;

    /** A kept block is parsed whole, beside the feed. So callers get one at a time. */
    private final Semaphore reading = new Semaphore(1, true);

    /** What is served of a block. */
    enum Part {
        HEADER(4 << 20),
        /** Compressed; empty if it does not fit into a message, or the block's fork has none. */
        ACCESS_LIST(64 << 20);

        private final long maxCachedBytes;

        Part(long maxCachedBytes) {
            this.maxCachedBytes = maxCachedBytes;
        }
    }

    WindowParts(Part part, Supplier<Optional<NodeFeed>> feeds, List<BlockSource> kept, MonotonicClock clock) {
        this.part = part;
        this.feed = new FeedPool(1, feeds);
        this.kept = List.copyOf(kept);
        this.cache = new FetchCache<>(part.maxCachedBytes, clock);
    }

    /** Returns the parts of these blocks of the windows, as far as they can be had. */
    Collection<ByteString> find(Windows windows, Set<BlockInfo> wanted) throws InterruptedException {
        return cache.getAll(wanted, blocks -> fetch(windows, blocks)).values();
    }

    private Map<BlockInfo, ByteString> fetch(Windows windows, List<BlockInfo> blocks) throws InterruptedException {
        cache.remove(block ->
                block.number() < windows.head() && windows.find(block.hash()).isEmpty());
        List<Long> numbers =
                blocks.stream().map(BlockInfo::number).distinct().sorted().toList();
        Map<Bytes32, ByteString> ofNode =
                feed.ask(node -> part == Part.HEADER ? node.rawHeaders(numbers) : node.rawAccessLists(numbers));
        Map<BlockInfo, ByteString> found = new HashMap<>();
        for (BlockInfo block : blocks) {
            Optional<ByteString> rlp = Optional.ofNullable(ofNode.get(block.hash()));
            Optional<Windows.Listed> listed = windows.find(block.hash());
            if (rlp.isEmpty() && listed.isPresent()) {
                rlp = fromKept(listed.get());
            }
            rlp.ifPresent(bytes -> found.put(block, part == Part.HEADER || bytes.isEmpty() ? bytes : packed(bytes)));
        }
        return found;
    }

    private static ByteString packed(ByteString rlp) {
        ByteString packed = Gzip.pack(rlp, Deflater.DEFAULT_COMPRESSION);
        return packed.size() > Limits.MAX_ANSWER_ROW_BYTES ? ByteString.EMPTY : packed;
    }

    private Optional<ByteString> fromKept(Windows.Listed one) throws InterruptedException {
        if (!reading.tryAcquire(FetchCache.MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            return Optional.empty();
        }
        try {
            return one.parent().stream()
                    .flatMap(parent -> kept.stream().flatMap(source -> source.after(parent).stream()))
                    .filter(changes -> changes.block().equals(one.block()))
                    .map(BlockChanges::raw)
                    .flatMap(raw -> partOf(raw).stream())
                    .findFirst();
        } catch (MorphogenException e) {
            LOG.debug("Cannot read {} from the archive. {}", part, e.explain());
            return Optional.empty();
        } finally {
            reading.release();
        }
    }

    private Optional<ByteString> partOf(RawBlock raw) {
        if (part == Part.HEADER) {
            return raw.header();
        }
        // The absence is cached too, or every call would have the block read again.
        return raw.header().isPresent() && !raw.isAmsterdam() ? Optional.of(ByteString.EMPTY) : raw.accessList();
    }

    @Override
    public void close() {
        feed.close();
    }
}
