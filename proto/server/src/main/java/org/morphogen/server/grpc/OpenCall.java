package org.morphogen.server.grpc;

import io.grpc.Context;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.transport.Limits;
import org.morphogen.transport.Permission;

/**
 * Counts the bytes that wait in the server's memory because of one call: messages that are incomplete or unread, and
 * answers that the client has not read. A call that has no room for its waiting bytes, is evicted, has bytes that wait
 * too long, or has lost a {@link Permission}, is reset; only that frees the buffers that gRPC holds for it. Thread-safe.
 */
public final class OpenCall extends ServerStreamTracer {
    static final Context.Key<OpenCall> CURRENT = Context.key("morphogen-open-call");

    /**
     * Up to this number, a call's waiting bytes do not count against its client's share, since the limit on the number
     * of calls already bounds them.
     */
    private static final int UNCOUNTED_BYTES = 16 << 10;

    private static final String TOO_LONG = "The message is too long.";

    private final OpenCalls all;
    private final Queue<Permission> permissions = new ConcurrentLinkedQueue<>();
    private Context.@Nullable CancellableContext context;
    private @Nullable Shares shares;
    private long waitingBytes;
    private long waitingSinceNanos;
    private boolean closed;

    /** Of the message that is arriving. For the connection's thread only. */
    private long messageBytes;

    private volatile Runnable oversized = () -> reset(TOO_LONG);

    /** What an admitted call holds. */
    private record Shares(FairShares.Share call, FairShares.Share bytes) {}

    OpenCall(OpenCalls all) {
        this.all = all;
    }

    /** Creates a cancellable gRPC context for the call, through which any thread can reset the call. */
    @Override
    public synchronized Context filterContext(Context parent) {
        Context.CancellableContext callContext = parent.withValues(CURRENT, this, Permission.OF_CALL, this::dependOn)
                .withCancellation();
        context = callContext;
        return callContext;
    }

    private synchronized void dependOn(Permission permission) {
        if (!closed) {
            permissions.add(permission);
            all.add(this);
        }
    }

    /** Resets the call if its caller would no longer be let in. */
    void endIfForbidden() {
        try {
            permissions.forEach(Permission::check);
        } catch (MorphogenException e) {
            reset(e.explain());
        }
    }

    /**
     * Counts the call, and from now on its waiting bytes, against the client's shares. Returns false if the client has
     * too many calls. Does nothing if the call has ended already.
     */
    synchronized boolean admit(Peer from, FairShares calls) {
        if (closed) {
            return true;
        }
        Optional<FairShares.Share> place = calls.take(from, 1, () -> evict(Refusal.CALL));
        if (place.isEmpty()) {
            RefusalCounters.count(Refusal.CALL);
            return false;
        }
        shares = new Shares(place.get(), all.bytes().newShare(from, () -> evict(Refusal.BYTES)));
        all.add(this);
        return true;
    }

    /**
     * Takes one of some places for the current call, which is reset if it is evicted. Fails with BUSY.
     *
     * @param whenFull the failure's message
     */
    public static FairShares.Share takePlace(FairShares places, Refusal refusal, String whenFull) {
        return take(places, 1, refusal, whenFull);
    }

    /** Takes any amount, as {@link #takePlace} takes one. */
    public static FairShares.Share take(FairShares shares, long amount, Refusal refusal, String whenFull) {
        Optional<OpenCall> current = Optional.ofNullable(CURRENT.get());
        return shares.take(Peer.current(), amount, () -> current.ifPresent(call -> call.evict(refusal)))
                .orElseThrow(() -> {
                    RefusalCounters.count(refusal);
                    return FailureReason.BUSY.because(whenFull);
                });
    }

    private void evict(Refusal refusal) {
        RefusalCounters.count(refusal);
        reset("The server is at capacity, and this client is using the largest share.");
    }

    /** Sets what ends the call when a message outgrows {@link Limits#MAX_REQUEST_BYTES}. Without it, the call is reset. */
    void whenOversized(Runnable refusal) {
        oversized = refusal;
    }

    @Override
    public void inboundMessage(int number) {
        messageBytes = 0;
    }

    @Override
    public void inboundWireSize(long bytes) {
        long before = messageBytes;
        messageBytes += bytes;
        if (before <= Limits.MAX_REQUEST_BYTES && messageBytes > Limits.MAX_REQUEST_BYTES) {
            RefusalCounters.count(Refusal.MESSAGE);
            oversized.run();
        } else if (messageBytes > Limits.MAX_REQUEST_BYTES + 2L * Limits.WINDOW_BYTES) {
            // The refusal waits behind answers that the client does not read.
            reset(TOO_LONG);
        }
        addWaitingBytes(bytes);
    }

    /** Adds to the number of bytes that wait because of this call; negative when some were read or sent. */
    public void addWaitingBytes(long moreBytes) {
        if (!count(moreBytes)) {
            evict(Refusal.BYTES);
        }
    }

    private synchronized boolean count(long moreBytes) {
        if (shares == null) {
            return true;
        }
        if (waitingBytes == 0 || moreBytes < 0) {
            waitingSinceNanos = all.nanoTime();
            shares.call().touch();
            shares.bytes().touch();
        }
        long before = counted();
        waitingBytes += moreBytes;
        return counted() == before
                || shares.bytes().resize(counted())
                || shares.bytes().isEvicted();
    }

    private long counted() {
        return waitingBytes > UNCOUNTED_BYTES ? waitingBytes : 0;
    }

    /**
     * Resets the call if its waiting bytes have not decreased since {@code nanos}, a time of the clock in
     * {@link OpenCalls}.
     */
    void endIfStalledSince(long nanos) {
        if (isStalledSince(nanos)) {
            RefusalCounters.count(Refusal.TIME);
            reset("Timed out waiting for the client to read its response or finish its request.");
        }
    }

    private synchronized boolean isStalledSince(long nanos) {
        return shares != null && waitingBytes > 0 && waitingSinceNanos - nanos < 0;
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
        all.remove(this);
        if (shares != null) {
            shares.bytes().close();
            shares.call().close();
            shares = null;
        }
    }
}
