package org.morphogen.server.web;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.SharedReply;
import org.morphogen.protocol.v1.SharedRequest;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.transport.Limits;

/**
 * The calls that share one WebSocket. Each is admitted, counted and paced as if it had a connection of its own. They send in
 * turns, one piece at a time, so that a block delays no view and an evicted call leaves nothing in the connection's buffer.
 * Runs in the connection's thread.
 */
// A failed write closes the channel, which onGone handles.
@SuppressWarnings("FutureReturnValueIgnored")
final class SharedCalls implements WebConnection.Receiver {
    private static final Duration TICK = Limits.RESET_WINDOW;

    private final Channel channel;
    private final CallTransport connection;
    private final WebCalls calls;
    private final Optional<String> token;

    /** In the order of their turns. */
    private final SequencedMap<Long, SharedCall> open = new LinkedHashMap<>();

    private long lastId;
    private boolean isPinged;
    private boolean isWriting;
    private boolean isDraining;
    private int resets;
    private int idleTicks;
    private int stalledTicks;

    private SharedCalls(Channel channel, CallTransport connection, WebCalls calls, Optional<String> token) {
        this.channel = channel;
        this.connection = connection;
        this.calls = calls;
        this.token = token;
    }

    static SharedCalls start(Channel channel, CallTransport connection, WebCalls calls, Optional<String> token) {
        SharedCalls shared = new SharedCalls(channel, connection, calls, token);
        var ticks = channel.eventLoop()
                .scheduleWithFixedDelay(shared::tick, TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> ticks.cancel(false));
        connection.request(1);
        return shared;
    }

    @Override
    public void onMessage(ByteString message) {
        try {
            take(SharedRequest.parseFrom(message));
            connection.request(1);
        } catch (InvalidProtocolBufferException e) {
            refuse(FailureReason.REQUEST_INVALID.because("Send a SharedRequest in each message."));
        } catch (MorphogenException e) {
            refuse(e);
        }
    }

    private void take(SharedRequest request) {
        if (request.getCallId() == 0) {
            isPinged = true;
        } else if (!request.getCancel()) {
            begin(request);
        } else if (++resets <= Limits.MAX_RESETS) {
            Optional.ofNullable(open.remove(request.getCallId())).ifPresent(SharedCall::drop);
        } else {
            throw FailureReason.BUSY.because("This connection has cancelled too many calls.");
        }
        write();
    }

    private void begin(SharedRequest request) {
        if (request.getCallId() <= lastId || open.size() >= Limits.MAX_CALLS_PER_CONNECTION) {
            throw FailureReason.REQUEST_INVALID.because("Use increasing call ids, and keep at most "
                    + Limits.MAX_CALLS_PER_CONNECTION + " open on a connection.");
        }
        lastId = request.getCallId();
        idleTicks = 0;
        String method = request.getMethod();
        OpenCall counted = calls.newCount(method);
        SharedCall call = new SharedCall(lastId, channel, counted, this::write);
        open.put(lastId, call);
        if (isDraining) {
            call.fail(FailureReason.UNAVAILABLE.because("The process is stopping."));
        } else if (calls.mayShare(method)) {
            call.begin(calls.begin(channel, method, token, counted, call), request.getRequest());
        } else {
            call.fail(FailureReason.REQUEST_INVALID.because(
                    "This call is not available on a shared connection; see docs/protocol/services.md."));
        }
    }

    private void write() {
        if (isWriting) {
            return;
        }
        nextReply().ifPresent(this::send);
        if (isDraining && open.isEmpty()) {
            connection.end(Optional.empty());
        }
    }

    private void send(SharedCall.Reply reply) {
        isWriting = true;
        stalledTicks = 0;
        // Other connections get their turn between two pieces.
        connection
                .send(reply.message().toByteArray())
                .addListener(sent -> channel.eventLoop().execute(() -> {
                    if (sent.isSuccess()) {
                        reply.sent().trySuccess();
                        isWriting = false;
                        write();
                    } else {
                        reply.sent().tryFailure(sent.cause());
                        connection.abort();
                    }
                }));
    }

    private Optional<SharedCall.Reply> nextReply() {
        if (isPinged) {
            isPinged = false;
            return Optional.of(new SharedCall.Reply(SharedReply.getDefaultInstance(), channel.newPromise()));
        }
        for (int left = open.size(); left > 0; left--) {
            Map.Entry<Long, SharedCall> turn = Objects.requireNonNull(open.pollFirstEntry());
            Optional<SharedCall.Reply> reply = turn.getValue().takeReply();
            if (reply.isEmpty() || !reply.get().message().getEndsCall()) {
                open.put(turn.getKey(), turn.getValue());
            }
            if (reply.isPresent()) {
                return reply;
            }
        }
        return Optional.empty();
    }

    private void tick() {
        resets = 0;
        if (isWriting && ++stalledTicks > Limits.LONGEST_STALL.dividedBy(TICK)) {
            connection.abort();
        } else if (open.isEmpty() && ++idleTicks >= Limits.IDLE.dividedBy(TICK)) {
            onShutdown();
        }
    }

    @Override
    public void onShutdown() {
        isDraining = true;
        write();
    }

    @Override
    public void refuse(MorphogenException failure) {
        RefusalCounters.count(Refusal.MESSAGE);
        connection.end(Optional.of(FailureCodec.toMessage(failure)));
        onGone();
    }

    @Override
    public void onGone() {
        isDraining = true;
        isPinged = false;
        open.values().forEach(SharedCall::drop);
        open.clear();
    }
}
