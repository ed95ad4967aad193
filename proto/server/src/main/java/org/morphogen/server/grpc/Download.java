package org.morphogen.server.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An answer with many messages. It is sent only as fast as the client reads, one message at a time in memory. */
public final class Download<A> {
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    private final ServerCallStreamObserver<A> client;
    private boolean cancelled;

    private Download(ServerCallStreamObserver<A> client) {
        this.client = client;
    }

    /**
     * Starts to send the messages, and returns. Call it on the gRPC call's own thread, before the call's method returns.
     *
     * @param done runs at the end, however the call ends
     */
    public static <A> void start(StreamObserver<A> client, Iterator<A> messages, Runnable done) {
        Download<A> download = new Download<>((ServerCallStreamObserver<A>) client);
        download.client.setOnReadyHandler(download::wake);
        download.client.setOnCancelHandler(download::cancel);
        Thread.ofVirtual().name("download").start(() -> {
            try {
                download.sendAll(messages);
            } finally {
                done.run();
            }
        });
    }

    private synchronized void sendAll(Iterator<A> messages) {
        try {
            while (!cancelled && messages.hasNext()) {
                if (client.isReady()) {
                    client.onNext(messages.next());
                } else {
                    wait();
                }
            }
            if (!cancelled) {
                client.onCompleted();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(FailureReason.UNAVAILABLE.because("The process is stopping."));
        } catch (MorphogenException e) {
            fail(e);
        } catch (RuntimeException e) {
            LOG.error("Sending an answer failed", e);
            fail(FailureReason.INTERNAL.because("The answer broke off; see the process's log."));
        }
    }

    private void fail(MorphogenException why) {
        if (!cancelled) {
            client.onError(why);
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
