package org.morphogen.server.web;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.protocol.v1.SharedReply;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.transport.Limits;

/**
 * One of the {@link SharedCalls}, with what it has yet to send. Any thread may use it as a transport; the rest runs in the
 * connection's own.
 */
final class SharedCall implements CallTransport {
    private final long id;
    private final Channel channel;
    private final OpenCall counted;
    private final Runnable hasReplies;
    private final Queue<Reply> unsent = new ArrayDeque<>();
    private Optional<WebConnection.Receiver> receiver = Optional.empty();
    private Optional<ByteString> request = Optional.empty();
    private boolean isDropped;

    /** A reply, and what to complete when the network has taken it. */
    record Reply(SharedReply message, ChannelPromise sent) {}

    SharedCall(long id, Channel channel, OpenCall counted, Runnable hasReplies) {
        this.id = id;
        this.channel = channel;
        this.counted = counted;
        this.hasReplies = hasReplies;
    }

    /** Holds the request until the receiver asks for it, which it does once the call is admitted. */
    void begin(WebConnection.Receiver call, ByteString message) {
        receiver = Optional.of(call);
        request = Optional.of(message);
    }

    Optional<Reply> takeReply() {
        return Optional.ofNullable(unsent.poll());
    }

    /** Cancels the call, and frees all that it holds. */
    void drop() {
        isDropped = true;
        request = Optional.empty();
        receiver.ifPresent(WebConnection.Receiver::onGone);
        counted.streamClosed(Status.CANCELLED);
        unsent.forEach(reply -> reply.sent().cancel(false));
        unsent.clear();
    }

    /** Drops the call, and tells the client why. */
    void fail(MorphogenException why) {
        drop();
        unsent.add(last(Optional.of(FailureCodec.toMessage(why))));
        hasReplies.run();
    }

    @Override
    public void request(int messages) {
        channel.eventLoop()
                .execute(() -> request.ifPresent(message -> {
                    request = Optional.empty();
                    counted.addWaitingBytes(message.size());
                    receiver.orElseThrow().onMessage(message);
                }));
    }

    @Override
    public ChannelFuture send(byte[] message) {
        List<Reply> pieces = new ArrayList<>();
        for (int at = 0; at == 0 || at < message.length; at += Limits.MAX_SHARED_BYTES) {
            int length = Math.min(Limits.MAX_SHARED_BYTES, message.length - at);
            SharedReply piece = SharedReply.newBuilder()
                    .setCallId(id)
                    .setPiece(ByteString.copyFrom(message, at, length))
                    .setEndsMessage(at + length == message.length)
                    .build();
            pieces.add(new Reply(piece, channel.newPromise()));
        }
        return enqueue(pieces);
    }

    @Override
    public ChannelFuture end(Optional<Failure> failure) {
        return enqueue(List.of(last(failure))).addListener(_ -> counted.streamClosed(Status.OK));
    }

    @Override
    public void abort() {
        channel.eventLoop()
                .execute(() -> fail(FailureReason.BUSY.because(
                        "The server has dropped this call: it is at capacity, or the client is reading too slowly.")));
    }

    private Reply last(Optional<Failure> failure) {
        SharedReply.Builder reply = SharedReply.newBuilder().setCallId(id).setEndsCall(true);
        failure.ifPresent(reply::setFailure);
        return new Reply(reply.build(), channel.newPromise());
    }

    private ChannelFuture enqueue(List<Reply> replies) {
        channel.eventLoop().execute(() -> {
            if (isDropped) {
                replies.forEach(reply -> reply.sent().cancel(false));
            } else {
                unsent.addAll(replies);
                hasReplies.run();
            }
        });
        return replies.getLast().sent();
    }
}
