package org.morphogen.coordinator.cluster.broadcast;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Sends a value that changes now and then to the callers of a streaming gRPC method, its readers. Each reader gets the
 * current value first, then newer ones as fast as it reads. A slow reader skips values, but always gets the newest one.
 * Thread-safe; publishing never waits for a reader.
 */
public final class Broadcast<T> {
    private final int maxReaders;
    private final Set<NewestValueSender<T>> feeds = new HashSet<>();
    private @Nullable T newest;
    private @Nullable MorphogenException failure;
    private boolean ended;

    /** Creates a broadcast with at most {@code maxReaders} readers at a time. */
    public Broadcast(int maxReaders) {
        this.maxReaders = maxReaders;
    }

    /** Returns the value that was published last; empty before the first one. */
    public synchronized Optional<T> newest() {
        return Optional.ofNullable(newest);
    }

    /** Sends a new value to all readers. */
    public synchronized void publish(T value) {
        newest = value;
        feeds.forEach(feed -> feed.offer(value));
    }

    /**
     * Ends the streaming calls of all current and later readers: with the failure {@code why}, or normally if that is
     * empty.
     */
    public synchronized void end(Optional<MorphogenException> why) {
        ended = true;
        failure = why.orElse(null);
        feeds.forEach(feed -> feed.end(failure));
        feeds.clear();
    }

    /**
     * Adds the caller of a streaming gRPC method as a reader, which gets the current value and all newer ones that it
     * has time for. Call this within the gRPC method, because gRPC accepts event handlers only there.
     *
     * @throws MorphogenException BUSY if there are {@code maxReaders} readers already
     */
    public void subscribe(StreamObserver<T> reader) {
        subscribe(reader, (_, value) -> value);
    }

    /**
     * Adds a reader that gets only its first value whole.
     *
     * @param difference makes each later message from the last value that this reader got, and the new one
     */
    public synchronized void subscribe(StreamObserver<T> reader, BinaryOperator<T> difference) {
        if (feeds.size() >= maxReaders) {
            throw FailureReason.BUSY
                    .because("There are " + maxReaders + " watchers already.")
                    .with("limit", Integer.toString(maxReaders));
        }
        NewestValueSender<T> feed = new NewestValueSender<>((ServerCallStreamObserver<T>) reader, difference);
        feed.open(() -> remove(feed));
        if (newest != null) {
            feed.offer(newest);
        }
        if (ended) {
            feed.end(failure);
        } else {
            feeds.add(feed);
        }
    }

    private synchronized void remove(NewestValueSender<T> feed) {
        feeds.remove(feed);
    }
}
