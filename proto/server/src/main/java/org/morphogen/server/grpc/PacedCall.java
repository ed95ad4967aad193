package org.morphogen.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.OptionalInt;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.fairness.Uplink;

/**
 * A call whose answers wait for their turn on the {@link Uplink}. Meanwhile the call is not ready, so {@link BoundedCall} counts
 * them as it counts answers that the client has not read. Never blocks the service. Thread-safe.
 */
final class PacedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Uplink uplink;
    private final Peer peer = Peer.current();
    private final Context context = Context.current();
    private final Events events = new Events();
    private final Queue<A> waiting = new ArrayDeque<>();
    /** Runs while answers wait. */
    private @Nullable Thread sender;
    /** Closes the call once they are sent. */
    private @Nullable Runnable close;

    private boolean ended;

    private PacedCall(ServerCall<Q, A> call, Uplink uplink) {
        super(call);
        this.uplink = uplink;
    }

    /** Returns an interceptor that paces all calls. It must run after those that find out who calls. */
    static ServerInterceptor on(Uplink uplink) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                return new PacedCall<>(call, uplink).start(next, headers);
            }
        };
    }

    private Listener<Q> start(ServerCallHandler<Q, A> service, Metadata headers) {
        synchronized (events) {
            events.service = service.startCall(this, headers);
        }
        return events;
    }

    @Override
    public synchronized void sendMessage(A answer) {
        if (!ended) {
            waiting.add(answer);
            if (sender == null) {
                sender = Thread.startVirtualThread(context.wrap(this::sendAll));
            }
        }
    }

    @Override
    public synchronized boolean isReady() {
        return waiting.isEmpty() && super.isReady();
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (sender == null) {
            super.close(status, trailers);
        } else {
            close = () -> super.close(status, trailers);
        }
    }

    private void sendAll() {
        try {
            for (OptionalInt bytes = nextBytes(); bytes.isPresent(); bytes = nextBytes()) {
                uplink.await(peer, bytes.getAsInt());
                sendNext();
            }
            events.onReady();
        } catch (InterruptedException | IllegalStateException e) {
            // The client has left, or an interceptor before this one has closed the call.
            end();
        }
    }

    /** Returns the length of the next answer. If there is none, the sender's work is over. */
    private synchronized OptionalInt nextBytes() {
        if (waiting.peek() instanceof MessageLite next) {
            return OptionalInt.of(next.getSerializedSize());
        }
        sender = null;
        if (close != null && !ended) {
            ended = true;
            close.run();
        }
        return OptionalInt.empty();
    }

    private synchronized void sendNext() {
        A next = waiting.poll();
        if (next != null) {
            super.sendMessage(next);
        }
    }

    private synchronized void end() {
        ended = true;
        waiting.clear();
        if (sender != null) {
            sender.interrupt();
        }
    }

    private synchronized boolean wantsMore() {
        return !ended && isReady();
    }

    /** Tells the service of one event at a time, as gRPC does, although the sender adds events of its own. */
    private final class Events extends Listener<Q> {
        private Listener<Q> service = new Listener<>() {};

        @Override
        public synchronized void onMessage(Q request) {
            service.onMessage(request);
        }

        @Override
        public synchronized void onHalfClose() {
            service.onHalfClose();
        }

        @Override
        public synchronized void onReady() {
            if (wantsMore()) {
                service.onReady();
            }
        }

        @Override
        public synchronized void onCancel() {
            end();
            service.onCancel();
        }

        @Override
        public synchronized void onComplete() {
            end();
            service.onComplete();
        }
    }
}
