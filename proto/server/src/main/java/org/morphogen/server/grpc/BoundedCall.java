package org.morphogen.server.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.transport.Limits;

/**
 * One call to a public service, with limits on what the client sends and leaves unread. It stands between gRPC and the
 * service: it counts the call's waiting bytes in an {@link OpenCall}, and refuses requests that are too long or do not
 * parse; the service then sees a cancelled call. Thread-safe: the service may go on answering while a request is
 * refused.
 */
final class BoundedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    /** Number of answer bytes waiting to be sent, above which the next answer waits until the client has read some. */
    private static final int READY_BYTES = 8 << 10;

    private final OpenCall openCall;
    private long unsentBytes;
    private int requestedMessages;
    private boolean windowCounted;
    private boolean refused;
    private boolean closed;

    /**
     * The cast to another type of request is safe, since the service never uses the type of the requests that gRPC
     * reads.
     */
    @SuppressWarnings("unchecked")
    BoundedCall(ServerCall<BoundedRequest<Q>, A> call, OpenCall openCall) {
        super((ServerCall<Q, A>) (ServerCall<?, A>) call);
        this.openCall = openCall;
    }

    ServerCall.Listener<BoundedRequest<Q>> start(ServerCallHandler<Q, A> service, Metadata headers) {
        setOnReadyThreshold(READY_BYTES);
        return new Requests(service.startCall(this, headers));
    }

    /**
     * Ends the call with a failure, whatever the service does. Has no effect if the service has ended the call already.
     */
    synchronized void refuse(MorphogenException failure) {
        if (!refused && !closed) {
            super.close(Status.UNKNOWN.withCause(failure), new Metadata());
            refused = true;
        }
    }

    /**
     * Requests more messages from the client. While the service requests none, gRPC buffers incoming data until its
     * flow-control window is full, so the whole window counts as bytes that wait in the server.
     */
    @Override
    public void request(int messages) {
        synchronized (this) {
            if (windowCounted) {
                windowCounted = false;
                openCall.addWaitingBytes(-Limits.WINDOW_BYTES);
            }
            requestedMessages += messages;
        }
        super.request(messages);
    }

    private synchronized void messageArrived() {
        requestedMessages--;
        if (requestedMessages == 0) {
            windowCounted = true;
            openCall.addWaitingBytes(Limits.WINDOW_BYTES);
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!refused) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A answer) {
        if (refused) {
            return;
        }
        // The network may have taken the answers before this one without a word yet.
        releaseSentBytes();
        long bytes = ((MessageLite) answer).getSerializedSize();
        unsentBytes += bytes;
        openCall.addWaitingBytes(bytes);
        super.sendMessage(answer);
        releaseSentBytes();
    }

    private synchronized void releaseSentBytes() {
        if (unsentBytes > 0 && super.isReady()) {
            openCall.addWaitingBytes(-unsentBytes);
            unsentBytes = 0;
        }
    }

    @Override
    public synchronized boolean isReady() {
        return !refused && super.isReady();
    }

    @Override
    public synchronized boolean isCancelled() {
        return refused || super.isCancelled();
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!refused) {
            closed = true;
            super.close(status, trailers);
        }
    }

    private synchronized boolean isRefused() {
        return refused;
    }

    /**
     * Passes the client's requests and the end of the call from gRPC to the service. gRPC calls the methods one after
     * another.
     */
    private final class Requests extends ServerCall.Listener<BoundedRequest<Q>> {
        private final ServerCall.Listener<Q> service;

        Requests(ServerCall.Listener<Q> service) {
            this.service = service;
        }

        @Override
        public void onMessage(BoundedRequest<Q> request) {
            if (isRefused()) {
                return;
            }
            openCall.addWaitingBytes(-request.wireBytes());
            messageArrived();
            request.message().ifPresent(service::onMessage);
            request.refusal().ifPresent(failure -> {
                RefusalCounters.count(Refusal.MESSAGE);
                refuse(failure);
            });
        }

        @Override
        public void onHalfClose() {
            if (!isRefused()) {
                service.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            releaseSentBytes();
            if (!isRefused()) {
                service.onReady();
            }
        }

        @Override
        public void onCancel() {
            service.onCancel();
        }

        @Override
        public void onComplete() {
            if (isRefused()) {
                service.onCancel();
            } else {
                service.onComplete();
            }
        }
    }
}
