package org.morphogen.coordinator.following.blocks;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a few threads at a time ask the execution clients; others wait their turn. Thread-safe. */
final class FeedPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedPool.class);

    private final Supplier<Optional<NodeFeed>> opening;
    private final Semaphore turns;
    private final List<NodeFeed> opened = new ArrayList<>();
    private final Deque<NodeFeed> idle = new ArrayDeque<>();
    private boolean closed;

    /** What a thread does in its turn. */
    interface Question<K> {
        Map<K, ByteString> ask(NodeFeed feed) throws InterruptedException;
    }

    /** @param opening opens a feed when one is first needed; empty if the party has no execution client */
    FeedPool(int size, Supplier<Optional<NodeFeed>> opening) {
        this.opening = opening;
        this.turns = new Semaphore(size, true);
    }

    /** Returns the answer; nothing if the clients fail, or the turn does not come while a caller would wait. */
    <K> Map<K, ByteString> ask(Question<K> question) throws InterruptedException {
        if (!turns.tryAcquire(FetchCache.MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
            return Map.of();
        }
        Optional<NodeFeed> feed = Optional.empty();
        try {
            feed = take();
            return feed.isPresent() ? question.ask(feed.get()) : Map.of();
        } catch (MorphogenException e) {
            LOG.debug("Cannot fetch what a wallet requested from the execution client. {}", e.explain());
            return Map.of();
        } finally {
            feed.ifPresent(this::giveBack);
            turns.release();
        }
    }

    private synchronized Optional<NodeFeed> take() {
        if (closed) {
            return Optional.empty();
        }
        if (!idle.isEmpty()) {
            return Optional.of(idle.pop());
        }
        Optional<NodeFeed> feed = opening.get();
        feed.ifPresent(opened::add);
        return feed;
    }

    private synchronized void giveBack(NodeFeed feed) {
        idle.push(feed);
    }

    @Override
    public synchronized void close() {
        closed = true;
        opened.forEach(NodeFeed::close);
    }
}
