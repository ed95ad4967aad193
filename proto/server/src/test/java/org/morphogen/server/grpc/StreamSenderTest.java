package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.lifecycle.MonotonicClock;

class StreamSenderTest {
    private static final MonotonicClock STILL = () -> 0;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Receiver receiver = new Receiver();

    @Test
    void sendsOnlyWhatTheReceiverIsReadyFor() throws InterruptedException {
        start(twoMessages(), STILL);

        receiver.allowOne();
        assertThat(events.take()).isEqualTo("one");
        receiver.allowOne();
        assertThat(List.of(events.take(), events.take(), events.take())).containsExactly("two", "completed", "done");
        assertThat(receiver.allowed).hasValue(0);

        receiver.onClose.run();
        assertThat(events).containsExactly("closed");
    }

    @Test
    void aCancelledCallEndsTheSource() throws InterruptedException {
        start(twoMessages(), STILL);

        receiver.onCancel.run();

        assertThat(List.of(events.take(), events.take())).containsExactlyInAnyOrder("done", "closed");
    }

    @Test
    void aReceiverThatStallsIsGivenUp() throws InterruptedException {
        AtomicLong nanos = new AtomicLong();

        start(twoMessages(), () -> nanos.addAndGet(StreamSender.MAX_STALL.toNanos()));

        assertThat(List.of(events.take(), events.take())).containsExactly("DEADLINE_PASSED", "done");
    }

    @Test
    void theFailureOfASourceReachesTheReceiver() throws InterruptedException {
        start(
                _ -> {
                    throw FailureReason.STORAGE_FAILED.because("The disk is gone.");
                },
                STILL);

        assertThat(List.of(events.take(), events.take())).containsExactly("STORAGE_FAILED", "done");
    }

    private static StreamSender.Source<String> twoMessages() {
        return StreamSender.sendingAll(List.of("one", "two").iterator());
    }

    private void start(StreamSender.Source<String> source, MonotonicClock clock) {
        StreamSender.start(receiver, source, () -> events.add("done"), () -> events.add("closed"), clock);
    }

    private final class Receiver extends ServerCallStreamObserver<String> {
        private final AtomicInteger allowed = new AtomicInteger();
        private Runnable onReady = () -> {};
        private Runnable onCancel = () -> {};
        private Runnable onClose = () -> {};

        void allowOne() {
            allowed.incrementAndGet();
            onReady.run();
        }

        @Override
        public boolean isReady() {
            return allowed.get() > 0;
        }

        @Override
        public void onNext(String message) {
            allowed.decrementAndGet();
            events.add(message);
        }

        @Override
        public void onError(Throwable failure) {
            events.add(((MorphogenException) failure).reason().name());
        }

        @Override
        public void onCompleted() {
            events.add("completed");
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {
            onReady = handler;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void setOnCloseHandler(Runnable handler) {
            onClose = handler;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }
}
