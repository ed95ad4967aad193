package org.morphogen.bench.endtoend;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** Sends queries to one shard node over several streams, each on its own connection. Thread-safe. */
final class QuerySender implements AutoCloseable {
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<StreamObserver<QueryRequest>> streams = new ArrayList<>();
    private final Map<Long, Consumer<Boolean>> inFlight = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private volatile String lastFailure = "";

    QuerySender(Endpoint node, TlsSettings tls, int streamCount) {
        this(streamCount, _ -> GrpcChannels.channel(node, tls, Thread::startVirtualThread));
    }

    QuerySender(int streamCount, IntFunction<ManagedChannel> connect) {
        for (int i = 0; i < streamCount; i++) {
            ManagedChannel channel = connect.apply(i);
            channels.add(channel);
            streams.add(QueryServiceGrpc.newStub(channel).query(new Answers()));
        }
    }

    /**
     * Sends a query. Calls {@code whenDone} once: with true when the answer has rows, with false if the query failed.
     */
    void send(QueryRequest request, Consumer<Boolean> whenDone) {
        long id = lastId.incrementAndGet();
        inFlight.put(id, whenDone);
        StreamObserver<QueryRequest> stream = streams.get((int) (id % streams.size()));
        synchronized (stream) {
            stream.onNext(request.toBuilder().setQueryId(id).build());
        }
    }

    /** Returns why the last failed query failed; empty if none has. */
    String lastFailure() {
        return lastFailure;
    }

    /** Returns the number of queries that have no answer yet. */
    int unanswered() {
        return inFlight.size();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private final class Answers implements StreamObserver<QueryAnswer> {
        @Override
        public void onNext(QueryAnswer answer) {
            if (!answer.hasRows()) {
                lastFailure = answer.getFailure().getReason() + ": "
                        + answer.getFailure().getMessage();
            }
            Consumer<Boolean> whenDone = inFlight.remove(answer.getQueryId());
            if (whenDone != null) {
                whenDone.accept(answer.hasRows());
            }
        }

        @Override
        public void onError(Throwable broken) {
            lastFailure = broken.toString();
            // Removes each callback before calling it. Only one thread can remove it, so it is called once.
            for (Long id : List.copyOf(inFlight.keySet())) {
                Consumer<Boolean> whenDone = inFlight.remove(id);
                if (whenDone != null) {
                    whenDone.accept(false);
                }
            }
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the node ended the stream"));
        }
    }
}
