package org.morphogen.client.party;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.morphogen.client.party.FakeChain.FakeEpoch;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.TlsSettings;

/** A node with a real server that records all requests and reacts to them as the test tells it. */
public final class FakeNode extends QueryServiceGrpc.QueryServiceImplBase implements AutoCloseable {
    /** A query with the number of the stream on which it arrived. */
    public record Received(int stream, QueryRequest query) {}

    private final int party;
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final List<OverflowRequest> overflowRequests = new CopyOnWriteArrayList<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger openStreams = new AtomicInteger();
    private final AtomicInteger cancelledQueries = new AtomicInteger();
    private volatile Reaction reaction = Reaction.ANSWER;
    private volatile UnaryOperator<byte[]> overflowLie = UnaryOperator.identity();
    private final List<PlainRequest> plainRequests = new CopyOnWriteArrayList<>();
    private volatile PlainReaction plainReaction = PlainReaction.ANSWER;
    private volatile FakeChain chain;
    private final Endpoint endpoint;
    private volatile Server server;

    /** Starts the node, which answers the epochs of the chain. */
    public FakeNode(int party, FakeChain chain) {
        this.party = party;
        this.chain = chain;
        this.server = start(0);
        this.endpoint = new Endpoint("127.0.0.1", server.getPort());
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns all queries so far. */
    public List<Received> received() {
        return List.copyOf(received);
    }

    /** Returns how many streams clients have open now. */
    public int openStreams() {
        return openStreams.get();
    }

    /** Changes how the node reacts to queries. */
    public void react(Reaction next) {
        reaction = next;
    }

    /** Replaces the epochs that the node answers by those of this chain. */
    public void hold(FakeChain next) {
        chain = next;
    }

    /** Breaks all connections and stops listening. */
    public void kill() throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination();
    }

    /** Starts listening again at the same endpoint. */
    public void restart() {
        server = start(endpoint.port());
    }

    @Override
    public StreamObserver<QueryRequest> query(StreamObserver<QueryAnswer> answers) {
        int stream = streams.getAndIncrement();
        openStreams.incrementAndGet();
        return new StreamObserver<>() {
            @Override
            public void onNext(QueryRequest query) {
                if (query.getCancel()) {
                    cancelledQueries.incrementAndGet();
                    return;
                }
                received.add(new Received(stream, query));
                answer(query, answers);
            }

            @Override
            public void onError(Throwable lost) {
                openStreams.decrementAndGet();
            }

            @Override
            public void onCompleted() {
                openStreams.decrementAndGet();
                answers.onCompleted();
            }
        };
    }

    @Override
    public void overflow(OverflowRequest request, StreamObserver<OverflowResponse> caller) {
        overflowRequests.add(request);
        Optional<FakeEpoch> asked = chain.numbered(request.getEpoch());
        if (asked.isEmpty()
                || !Arrays.equals(
                        asked.get().epoch().mark(), request.getEpochMark().toByteArray())) {
            caller.onError(FailureCodec.toStatus(FailureReason.EPOCH_REPLACED.because("not that epoch.")));
            return;
        }
        caller.onNext(OverflowResponse.newBuilder()
                .setEntries(ByteString.copyFrom(
                        overflowLie.apply(asked.get().overflow().encode())))
                .build());
        caller.onCompleted();
    }

    @Override
    public void readPlain(PlainRequest request, StreamObserver<PlainResponse> caller) {
        plainRequests.add(request);
        FakeSnapshot state = chain.numbered(request.getEpoch()).orElseThrow().state();
        plainReaction.to(request, new Matrix(party, state).items(request), caller);
    }

    /** Returns all plain reads so far. */
    public List<PlainRequest> plainRequests() {
        return List.copyOf(plainRequests);
    }

    /** Changes how the node reacts to plain reads. */
    public void reactInTheClear(PlainReaction next) {
        plainReaction = next;
    }

    /** Returns all requests for lists of keys without a row so far. */
    public List<OverflowRequest> overflowRequests() {
        return List.copyOf(overflowRequests);
    }

    /** Changes the lists of keys without a row that the node returns. */
    public void changeOverflow(UnaryOperator<byte[]> lie) {
        overflowLie = lie;
    }

    /** Reacts as the test has set, if the node has the epoch. Refuses a request whose mark belongs to another epoch. */
    private void answer(QueryRequest query, StreamObserver<QueryAnswer> answers) {
        Optional<FakeEpoch> asked = chain.numbered(query.getEpoch());
        if (asked.isEmpty()) {
            Reaction.failing(FailureReason.EPOCH_OUTSIDE_WINDOW)
                    .to(query, new Matrix(party, chain.head().state()), answers);
            return;
        }
        FakeEpoch epoch = asked.get();
        boolean right = Arrays.equals(epoch.epoch().mark(), query.getEpochMark().toByteArray());
        Reaction how = right ? reaction : Reaction.failing(FailureReason.EPOCH_REPLACED);
        how.to(query, new Matrix(party, epoch.state()), answers);
    }

    /** Returns how many queries were cancelled. */
    public int cancelledQueries() {
        return cancelledQueries.get();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private Server start(int port) {
        try {
            return GrpcServers.server(
                            new Endpoint("127.0.0.1", port),
                            TlsSettings.NONE,
                            List.of(PartyHeader.withParty(party, this)),
                            List.of(),
                            Executors.newVirtualThreadPerTaskExecutor())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
