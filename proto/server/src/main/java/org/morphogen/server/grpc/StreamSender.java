package org.morphogen.server.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a server-streaming answer with backpressure, from a virtual thread of its own, so that one message at a time is
 * in memory. The call fails if the receiver reads nothing for {@link #MAX_STALL}.
 *
 * <p>Start it before the call's gRPC method returns: gRPC accepts event handlers only there.
 */
public final class StreamSender<A> {
    static final Duration MAX_STALL = Duration.ofSeconds(60);
    private static final Logger LOG = LoggerFactory.getLogger(StreamSender.class);

    private final ServerCallStreamObserver<A> receiver;
    private final MonotonicClock clock;
    private boolean cancelled;

    /** Makes the messages, and passes each to {@link StreamSender#send}. */
    @FunctionalInterface
    public interface Source<A> {
        void sendAll(StreamSender<A> sender) throws InterruptedException;
    }

    private StreamSender(ServerCallStreamObserver<A> receiver, MonotonicClock clock) {
        this.receiver = receiver;
        this.clock = clock;
    }

    /**
     * Starts to send the messages, and returns. Each is made only once the receiver is ready for it.
     *
     * @param done runs when no more are needed, however the call ends
     */
    public static <A> void start(StreamObserver<A> receiver, Iterator<A> messages, Runnable done) {
        start(receiver, sendingAll(messages), done, () -> {});
    }

    /**
     * Starts to send what a source makes, and returns.
     *
     * @param done runs when the source has returned or failed
     * @param closed runs when gRPC holds no more messages: the receiver has taken the last, or has cancelled
     */
    public static <A> void start(StreamObserver<A> receiver, Source<A> source, Runnable done, Runnable closed) {
        start((ServerCallStreamObserver<A>) receiver, source, done, closed, MonotonicClock.SYSTEM);
    }

    static <A> void start(
            ServerCallStreamObserver<A> receiver,
            Source<A> source,
            Runnable done,
            Runnable closed,
            MonotonicClock clock) {
        StreamSender<A> sender = new StreamSender<>(receiver, clock);
        receiver.setOnReadyHandler(sender::wake);
        receiver.setOnCloseHandler(closed);
        receiver.setOnCancelHandler(() -> {
            sender.cancel();
            closed.run();
        });
        Thread.ofVirtual().name("send-stream").start(() -> sender.run(source, done));
    }

    /** Returns a source that takes each message from the iterator only once the receiver is ready for it. */
    public static <A> Source<A> sendingAll(Iterator<A> messages) {
        return sender -> {
            while (messages.hasNext()) {
                sender.awaitReceiver();
                sender.receiver.onNext(messages.next());
            }
        };
    }

    /** Waits until the receiver is ready, and sends. Ends the source with an exception if the call is over. */
    public void send(A message) throws InterruptedException {
        awaitReceiver();
        receiver.onNext(message);
    }

    private void run(Source<A> source, Runnable done) {
        try {
            source.sendAll(this);
            receiver.onCompleted();
        } catch (CancellationException e) {
            LOG.debug("The receiver has cancelled the call");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            receiver.onError(FailureReason.UNAVAILABLE.because("The process is stopping."));
        } catch (RuntimeException | Error e) {
            // FailureReplies logs what is unexpected, and tells the receiver no more than that.
            receiver.onError(e);
        } finally {
            done.run();
        }
    }

    private synchronized void awaitReceiver() throws InterruptedException {
        long untilNanos = clock.nanos() + MAX_STALL.toNanos();
        while (!cancelled && !receiver.isReady()) {
            long leftNanos = untilNanos - clock.nanos();
            if (leftNanos <= 0) {
                throw FailureReason.DEADLINE_PASSED.because(
                        "The receiver read nothing for " + MAX_STALL.toSeconds() + " s.");
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        if (cancelled) {
            throw new CancellationException();
        }
    }

    private synchronized void wake() {
        notifyAll();
    }

    private synchronized void cancel() {
        cancelled = true;
        notifyAll();
    }
}
