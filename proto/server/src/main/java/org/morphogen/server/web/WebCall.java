package org.morphogen.server.web;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Failure;
import org.morphogen.server.grpc.Connection;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One gRPC call that comes over a WebSocket: a service cannot tell it from others. As gRPC does, it calls the service's methods one
 * after another, and never from within a method that the service has called. Thread-safe.
 */
final class WebCall<Q, A> extends ServerCall<Q, A> implements WebConnection.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(WebCall.class);

    private final MethodDescriptor<Q, A> method;
    private final Attributes caller;
    private final Context.CancellableContext context;
    private final CallTransport transport;
    private final Executor executor;
    /** Answers that the network has not taken yet. */
    private final AtomicInteger unsent = new AtomicInteger();

    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile boolean cancelled;
    /** The newest step of the service; the next one begins when it is done. */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    /** For the service's steps alone. */
    private Listener<Q> service = new Listener<>() {};
    /** For the connection's thread alone. */
    private boolean hasRequest;

    private WebCall(
            Channel channel,
            MethodDescriptor<Q, A> method,
            OpenCall counted,
            CallTransport transport,
            Executor executor) {
        this.method = method;
        this.caller = Connection.ofStranger(channel.localAddress(), channel.remoteAddress());
        this.context = counted.filterContext(Context.ROOT).withCancellation();
        this.transport = transport;
        this.executor = executor;
    }

    /** Begins a call, on the connection's thread. The transport has to pass on to it what the client does. */
    static <Q, A> WebCall<Q, A> begin(
            Channel channel,
            ServerMethodDefinition<Q, A> called,
            Metadata headers,
            OpenCall counted,
            CallTransport transport,
            Executor executor) {
        WebCall<Q, A> call = new WebCall<>(channel, called.getMethodDescriptor(), counted, transport, executor);
        call.context.addListener(call::endIfTooSlow, Runnable::run);
        call.run(() -> {
            call.service = called.getServerCallHandler().startCall(call, headers);
            call.service.onReady();
        });
        return call;
    }

    /** Ends the call if its context was cancelled because the client does not read, or does not complete its message. */
    private void endIfTooSlow(Context ended) {
        if (ended.cancellationCause() instanceof TimeoutException) {
            transport.abort();
        }
    }

    private synchronized void run(Runnable step) {
        last = last.thenRunAsync(
                () -> {
                    try {
                        context.run(step);
                    } catch (RuntimeException | Error e) {
                        LOG.error("{} failed", method.getFullMethodName(), e);
                        transport.abort();
                    }
                },
                executor);
    }

    @Override
    public void onMessage(ByteString message) {
        if (closed.get()) {
            return;
        }
        boolean single = method.getType().clientSendsOneMessage();
        if (single && hasRequest) {
            refuse(FailureReason.REQUEST_INVALID.because("This call takes one message."));
            return;
        }
        hasRequest = true;
        run(() -> {
            service.onMessage(method.parseRequest(message.newInput()));
            if (single) {
                service.onHalfClose();
            }
        });
    }

    @Override
    public void refuse(MorphogenException failure) {
        if (closed.compareAndSet(false, true)) {
            RefusalCounters.count(Refusal.MESSAGE);
            var ignored = transport.end(Optional.of(FailureCodec.toMessage(failure)));
            finish(Status.CANCELLED);
        }
    }

    @Override
    public void onGone() {
        closed.set(true);
        finish(Status.CANCELLED);
    }

    /** Tells the service how the call has ended, once. */
    private void finish(Status status) {
        if (over.compareAndSet(false, true)) {
            cancelled = !status.isOk();
            run(() -> {
                if (status.isOk()) {
                    service.onComplete();
                } else {
                    service.onCancel();
                }
                context.cancel(null);
            });
        }
    }

    @Override
    public void request(int messages) {
        transport.request(messages);
    }

    /** Sends nothing: the connection has stated the party when it began. */
    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A answer) {
        if (closed.get()) {
            return;
        }
        unsent.incrementAndGet();
        var ignored = transport.send(bytes(answer)).addListener(sent -> {
            if (unsent.decrementAndGet() == 0 && !closed.get()) {
                run(() -> service.onReady());
            }
        });
    }

    private byte[] bytes(A answer) {
        try (InputStream in = method.streamResponse(answer)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the client has taken all answers: no more than one is to wait for it. */
    @Override
    public boolean isReady() {
        return unsent.get() == 0 && !closed.get();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed.compareAndSet(false, true)) {
            Optional<Failure> failure = status.isOk()
                    ? Optional.empty()
                    : Optional.of(FailureCodec.toMessage(status.asRuntimeException(trailers)));
            var ignored =
                    transport.end(failure).addListener(sent -> finish(sent.isSuccess() ? Status.OK : Status.CANCELLED));
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return caller;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
