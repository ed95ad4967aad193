package org.morphogen.server.grpc;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/**
 * Counts the bytes that wait in the server's memory because of one call: messages that are incomplete or unread, and
 * answers that the client has not read. A call with more waiting bytes than its client's share, or with bytes that wait
 * too long, is reset; only that frees the buffers that gRPC holds for it. Thread-safe.
 */
public final class OpenCall extends ServerStreamTracer {
    static final Context.Key<OpenCall> CURRENT = Context.key("morphogen-open-call");

    /**
     * Up to this number, a call's waiting bytes do not count against its client's share, since the limit on the number
     * of calls already bounds them.
     */
    private static final int UNCOUNTED_BYTES = 16 << 10;

    private final OpenCalls all;
    private Context.@Nullable CancellableContext context;
    private @Nullable Peer peer;
    private @Nullable FairShares callShares;
    private long waitingBytes;
    private long countedBytes;
    private long waitingSinceNanos;
    private boolean closed;

    OpenCall(OpenCalls all) {
        this.all = all;
    }

    /** Creates a cancellable gRPC context for the call, through which any thread can reset the call. */
    @Override
    public synchronized Context filterContext(Context parent) {
        Context.CancellableContext callContext = parent.withValue(CURRENT, this).withCancellation();
        context = callContext;
        return callContext;
    }

    /**
     * Counts the call, and from now on its waiting bytes, against the client's shares. Returns false if the client has
     * too many calls. Does nothing if the call has ended already.
     */
    synchronized boolean admit(Peer from, FairShares shares) {
        if (closed) {
            return true;
        }
        if (!shares.take(from, 1)) {
            RefusalCounters.count(Refusal.CALL);
            return false;
        }
        peer = from;
        callShares = shares;
        all.add(this);
        return true;
    }

    @Override
    public void inboundWireSize(long bytes) {
        addWaitingBytes(bytes);
    }

    /** Adds to the number of bytes that wait because of this call; negative when some were read or sent. */
    public void addWaitingBytes(long moreBytes) {
        if (!count(moreBytes)) {
            RefusalCounters.count(Refusal.BYTES);
            reset("This client has more bytes waiting than its share.");
        }
    }

    private synchronized boolean count(long moreBytes) {
        if (peer == null) {
            return true;
        }
        if (waitingBytes == 0 || moreBytes < 0) {
            waitingSinceNanos = all.nanoTime();
        }
        waitingBytes += moreBytes;
        long more = (waitingBytes > UNCOUNTED_BYTES ? waitingBytes : 0) - countedBytes;
        if (more > 0 && !all.bytes().take(peer, more)) {
            return false;
        }
        if (more < 0) {
            all.bytes().giveBack(peer, -more);
        }
        countedBytes += more;
        return true;
    }

    /**
     * Resets the call if its waiting bytes have not decreased since {@code nanos}, a time of the clock in
     * {@link OpenCalls}.
     */
    void endIfStalledSince(long nanos) {
        if (isStalledSince(nanos)) {
            RefusalCounters.count(Refusal.TIME);
            reset("The client has neither read its answer nor completed its message for too long.");
        }
    }

    private synchronized boolean isStalledSince(long nanos) {
        return peer != null && waitingBytes > 0 && waitingSinceNanos - nanos < 0;
    }

    /** Resets the call by cancelling its context with a timeout; gRPC offers no other way. */
    private void reset(String why) {
        Context.CancellableContext callContext;
        synchronized (this) {
            callContext = context;
        }
        if (callContext != null) {
            callContext.cancel(new TimeoutException(why));
        }
    }

    @Override
    public synchronized void streamClosed(Status status) {
        closed = true;
        if (peer != null && callShares != null) {
            all.remove(this);
            all.bytes().giveBack(peer, countedBytes);
            callShares.giveBack(peer, 1);
            peer = null;
        }
    }
}
