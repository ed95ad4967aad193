package org.morphogen.coordinator.feed;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.server.grpc.LogContext;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the next blocks on another thread while the caller applies one. Feeds need only the hashes of earlier blocks,
 * never the party's rows. Reading ahead begins with the second block in a row, so it costs nothing at the chain's head.
 *
 * <p>Only blocks are read ahead. The caller learns of a reorg or a failure from a request of its own, which is never
 * out of date. For one thread; the underlying feed is used by one thread at a time.
 */
public final class ReadAheadFeed implements BlockFeed {

    /** Two of an execution client's batches: one is applied while the next is traced. */
    static final int MAX_BLOCKS = 8;

    /** No further block is fetched while the waiting ones take about this much heap. */
    private static final long MAX_BYTES = 32L << 20;

    private static final long BYTES_PER_CHANGE = 256;
    private static final Logger LOG = LoggerFactory.getLogger(ReadAheadFeed.class);

    private final BlockFeed feed;
    private final Deque<Fetched> ahead = new ArrayDeque<>();
    /** Calls to the feed that wait for the reader's request to end. */
    private final Deque<Runnable> deferred = new ArrayDeque<>();

    /** The applied blocks and the one returned last; empty if no block is to follow those. */
    private List<BlockInfo> returned = List.of();

    private ChangeScope returnedScope = ChangeScope.ACCOUNTS;
    /** Whether the reader has met anything but a block. */
    private boolean exhausted;
    /** The thread that has the feed; null while the caller has it. */
    private @Nullable Thread reader;

    private record Fetched(BlockChanges changes, long heapBytes) {}

    private record Request(List<BlockInfo> before, ChangeScope scope) {}

    /** Takes over the feed. */
    public ReadAheadFeed(BlockFeed feed) {
        this.feed = feed;
    }

    @Override
    public synchronized FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait)
            throws InterruptedException {
        boolean continues =
                !returned.isEmpty() && returned.getLast().equals(applied.getLast()) && scope == returnedScope;
        if (!continues) {
            discard();
        }
        while (ahead.isEmpty() && reader != null) {
            wait();
        }
        returned = List.of();
        exhausted &= !ahead.isEmpty();
        FeedStep step = ahead.isEmpty()
                ? feed.next(applied, scope, wait)
                : new FeedStep.Append(ahead.remove().changes());
        if (step instanceof FeedStep.Append(BlockChanges changes)) {
            returned =
                    Stream.concat(applied.stream(), Stream.of(changes.block())).toList();
            returnedScope = scope;
            if (continues && reader == null && wantsMore()) {
                reader = Thread.ofPlatform().daemon().name("read-ahead").start(LogContext.kept(this::read));
            }
        }
        return step;
    }

    /** Whether further blocks are waiting or being fetched. */
    public synchronized boolean hasBacklog() {
        return reader != null || !ahead.isEmpty();
    }

    private boolean wantsMore() {
        return !returned.isEmpty()
                && !exhausted
                && ahead.size() < MAX_BLOCKS
                && ahead.stream().mapToLong(Fetched::heapBytes).sum() < MAX_BYTES;
    }

    private void read() {
        try {
            for (Optional<Request> next = request(); next.isPresent(); next = request()) {
                take(feed.next(next.get().before(), next.get().scope(), Duration.ZERO));
            }
        } catch (InterruptedException | RuntimeException e) {
            LOG.debug("Reading ahead has stopped", e);
            take(new FeedStep.Nothing());
        } finally {
            release();
        }
    }

    private synchronized Optional<Request> request() {
        runDeferred();
        List<BlockInfo> before = new ArrayList<>(returned);
        ahead.forEach(fetched -> before.add(fetched.changes().block()));
        return wantsMore() ? Optional.of(new Request(before, returnedScope)) : Optional.empty();
    }

    private synchronized void take(FeedStep step) {
        if (returned.isEmpty()) {
            return;
        }
        switch (step) {
            case FeedStep.Append(BlockChanges changes) -> ahead.add(new Fetched(changes, heapBytes(changes)));
            case FeedStep.Nothing _ -> exhausted = true;
            case FeedStep.Undo _, FeedStep.TooDeep _ -> discard();
        }
        notifyAll();
    }

    private static long heapBytes(BlockChanges block) {
        int changes = block.accounts().size()
                + block.slots().size()
                + block.credits().size()
                + block.updates().size();
        return BYTES_PER_CHANGE * changes
                + block.codes().stream().mapToLong(code -> code.bytes().length).sum()
                + block.raw().accessList().map(ByteString::size).orElse(0);
    }

    private synchronized void release() {
        reader = null;
        notifyAll();
        runDeferred();
    }

    private void discard() {
        returned = List.of();
        ahead.clear();
    }

    private void defer(Runnable call) {
        deferred.add(call);
        if (reader == null) {
            runDeferred();
        }
    }

    private void runDeferred() {
        for (Runnable call = deferred.poll(); call != null; call = deferred.poll()) {
            call.run();
        }
    }

    @Override
    public synchronized OptionalLong newestBlock() throws InterruptedException {
        while (reader != null) {
            wait();
        }
        return feed.newestBlock();
    }

    @Override
    public synchronized void reject(BlockInfo block) {
        discard();
        defer(() -> feed.reject(block));
    }

    @Override
    public synchronized void confirm(BlockInfo block) {
        defer(() -> feed.confirm(block));
    }

    /** Does not wait for a running request, but interrupts it; its thread then closes the feed. */
    @Override
    public synchronized void close() {
        discard();
        defer(feed::close);
        if (reader != null) {
            reader.interrupt();
        }
    }
}
