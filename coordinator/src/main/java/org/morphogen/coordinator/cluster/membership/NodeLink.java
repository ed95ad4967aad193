package org.morphogen.coordinator.cluster.membership;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ApplyPart;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.ChunkDigestsRequest;
import org.morphogen.protocol.v1.ChunkDigestsResponse;
import org.morphogen.protocol.v1.CopyPart;
import org.morphogen.protocol.v1.CopyRequest;
import org.morphogen.protocol.v1.DiscardRequest;
import org.morphogen.protocol.v1.DiscardResponse;
import org.morphogen.protocol.v1.DropRequest;
import org.morphogen.protocol.v1.DropResponse;
import org.morphogen.protocol.v1.DropRoundRequest;
import org.morphogen.protocol.v1.DropRoundResponse;
import org.morphogen.protocol.v1.ForwardServiceGrpc;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.protocol.v1.GetPublicationRequest;
import org.morphogen.protocol.v1.HoldRequest;
import org.morphogen.protocol.v1.HoldResponse;
import org.morphogen.protocol.v1.HoldRoundRequest;
import org.morphogen.protocol.v1.HoldRoundResponse;
import org.morphogen.protocol.v1.InventoryRequest;
import org.morphogen.protocol.v1.KeepEpochRequest;
import org.morphogen.protocol.v1.KeepEpochResponse;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.NodeControlServiceGrpc.NodeControlServiceStub;
import org.morphogen.protocol.v1.NodeInventory;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.NodeStatusRequest;
import org.morphogen.protocol.v1.OriginalCaller;
import org.morphogen.protocol.v1.OverflowChangeMessage;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.PublicationPart;
import org.morphogen.protocol.v1.PutPublicationPart;
import org.morphogen.protocol.v1.PutPublicationStart;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.ReadRowsRequest;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.RecoverRequest;
import org.morphogen.protocol.v1.RecoverResponse;
import org.morphogen.protocol.v1.RenewChunkRequest;
import org.morphogen.protocol.v1.RenewChunkResponse;
import org.morphogen.protocol.v1.RewindRequest;
import org.morphogen.protocol.v1.RewindResponse;
import org.morphogen.round.FileParts;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.cluster.ClusterIdHeader;
import org.morphogen.server.cluster.NodeIdHeader;
import org.morphogen.server.grpc.ServerName;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.Upload;

/**
 * A connection for calls to one node. No method blocks: each returns a future that completes by its deadline at the
 * latest. Futures fail with a {@link MorphogenException} that names the node. Thread-safe.
 */
public final class NodeLink implements AutoCloseable {
    /** Most bytes of a delta that are sent in one message, well below the size that a server accepts. */
    private static final int PART_BYTES = 512 << 10;

    /** A coordinator's subqueries count against the address 0.0.0.0, which no client has. */
    private static final OriginalCaller COORDINATOR = OriginalCaller.newBuilder()
            .setAddress(ByteString.copyFrom(new byte[Integer.BYTES]))
            .setCertified(true)
            .build();

    private final NodeRegistration registration;
    private final ManagedChannel channel;
    private final ClientInterceptor clusterHeader;
    private final ServerName name;
    /** The channel, with a check of who answers. */
    private final Channel checked;

    /**
     * Creates a connection to a node at the address that it has registered; connects on the first call.
     *
     * @param cluster returns the party's cluster id, which each call carries; empty while it is unknown
     * @param executor runs the code that handles answers
     * @param mustBeNamed whether calls fail if the node's certificate does not name it
     */
    public NodeLink(
            NodeRegistration registration,
            Supplier<Optional<ClusterId>> cluster,
            TlsSettings tls,
            Executor executor,
            BooleanSupplier mustBeNamed) {
        this.clusterHeader = ClusterIdHeader.sending(cluster);
        this.registration = registration;
        this.channel = GrpcChannels.channel(Endpoint.parse(registration.endpoint()), tls, executor);
        this.name = new ServerName(registration.nodeId(), mustBeNamed);
        this.checked = ClientInterceptors.intercept(channel, name);
    }

    /** Requests the status of the node; fails with UNAVAILABLE if another node answers at its address. */
    public CompletableFuture<NodeStatus> status(Duration deadline) {
        // After a long cut, gRPC's own pause between connections is two minutes.
        channel.resetConnectBackoff();
        return explained(FutureReply.<NodeStatus>to(
                        reply -> within(deadline).status(NodeStatusRequest.getDefaultInstance(), reply)))
                .thenApply(this::requireSameNode);
    }

    /** Requests a list of everything that the node holds: generations with their chunks and epochs. */
    public CompletableFuture<NodeInventory> inventory(Duration deadline) {
        return explained(
                FutureReply.to(reply -> within(deadline).inventory(InventoryRequest.getDefaultInstance(), reply)));
    }

    /** Commands the node to hold chunks of a generation. */
    public CompletableFuture<HoldResponse> hold(HoldRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).hold(request, reply)));
    }

    /** Commands the node to drop a generation. */
    public CompletableFuture<DropResponse> drop(DropRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).drop(request, reply)));
    }

    /** Commands the node to delete the files of a generation that it has set aside. */
    public CompletableFuture<DiscardResponse> discard(DiscardRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).discard(request, reply)));
    }

    /**
     * Sends a delta to the node and returns the node's newest epoch afterwards. The delta must contain the changes of
     * all chunks that the node holds.
     */
    public CompletableFuture<Epoch> apply(ApplyStart start, Delta delta, Duration deadline) {
        return explained(FutureReply.<ApplyResponse>to(
                        reply -> send(start, delta, within(deadline).apply(reply))))
                .thenApply(response -> DeltaCodec.read(response.getHead()));
    }

    /** Commands the node to return to an earlier epoch, and returns its newest epoch afterwards. */
    public CompletableFuture<Epoch> rewind(RewindRequest request, Duration deadline) {
        return explained(
                        FutureReply.<RewindResponse>to(reply -> within(deadline).rewind(request, reply)))
                .thenApply(response -> DeltaCodec.read(response.getHead()));
    }

    /** Reads rows from the node, as they were at an epoch. */
    public CompletableFuture<ReadRowsResponse> readRows(ReadRowsRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).readRows(request, reply)));
    }

    /** Reads the overflow of an epoch from the node, as clients do. */
    public CompletableFuture<OverflowResponse> overflow(OverflowRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> QueryServiceGrpc.newStub(checked)
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                .overflow(request, reply)));
    }

    /** Sends the node a query, as clients do. */
    public CompletableFuture<AnswerRows> query(QueryRequest request, Duration deadline) {
        return QueryCall.send(name(), channel, request, deadline);
    }

    /** Sends the node a query about its own chunks, as entry nodes do. */
    public CompletableFuture<AnswerRows> subquery(QueryRequest request, Duration deadline) {
        return explained(FutureReply.<ForwardedAnswer>to(reply -> {
                    StreamObserver<ForwardedRequest> call = ForwardServiceGrpc.newStub(checked)
                            .withInterceptors(clusterHeader, NodeIdHeader.naming(registration.nodeId()))
                            .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                            .forward(reply);
                    call.onNext(ForwardedRequest.newBuilder()
                            .setId(1)
                            .setCaller(COORDINATOR)
                            .setQuery(request)
                            .build());
                    call.onCompleted();
                }))
                .thenCompose(answer -> answer.hasRows()
                        ? CompletableFuture.completedFuture(answer.getRows())
                        : CompletableFuture.failedFuture(FailureCodec.fromMessage(name(), answer.getFailure())));
    }

    /** Commands the node to take a chunk's rows anew from others; returns whether it does. */
    public CompletableFuture<Boolean> renewChunk(RenewChunkRequest request, Duration deadline) {
        return explained(FutureReply.<RenewChunkResponse>to(
                        reply -> within(deadline).renewChunk(request, reply)))
                .thenApply(RenewChunkResponse::getRenewed);
    }

    /** Requests the digests of chunks that the node holds. */
    public CompletableFuture<ChunkDigestsResponse> chunkDigests(ChunkDigestsRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).chunkDigests(request, reply)));
    }

    /** Commands the node to copy the rows that it lacks from other replicas. */
    public CompletableFuture<RecoverResponse> recover(RecoverRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).recover(request, reply)));
    }

    /** Tells the node what to have of a round. */
    public CompletableFuture<HoldRoundResponse> holdRound(HoldRoundRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).holdRound(request, reply)));
    }

    /** Has the node forget a round. */
    public CompletableFuture<DropRoundResponse> dropRound(DropRoundRequest request, Duration deadline) {
        return explained(FutureReply.to(reply -> within(deadline).dropRound(request, reply)));
    }

    /** Brings a publication of a round to the node, and waits until it is on the node's disk. */
    public void putPublication(PutPublicationStart start, Path file, Duration deadline) {
        try (FileParts records = new FileParts(file)) {
            Iterator<PutPublicationPart> parts = new Iterator<>() {
                private boolean started;

                @Override
                public boolean hasNext() {
                    return !started || records.hasNext();
                }

                @Override
                public PutPublicationPart next() {
                    if (started) {
                        return PutPublicationPart.newBuilder()
                                .setRecords(records.next())
                                .build();
                    }
                    started = true;
                    return PutPublicationPart.newBuilder().setStart(start).build();
                }
            };
            Upload.send(
                    name(),
                    NodeControlServiceGrpc.newBlockingV2Stub(checked)
                            .withInterceptors(clusterHeader)
                            .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                            .putPublication(),
                    parts);
        }
    }

    /** Gets a publication of a round from the node, part by part. */
    public void getPublication(GetPublicationRequest request, Consumer<PublicationPart> into, Duration deadline) {
        try {
            NodeControlServiceGrpc.newBlockingStub(checked)
                    .withInterceptors(clusterHeader)
                    .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    .getPublication(request)
                    .forEachRemaining(into);
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(name(), e);
        }
    }

    /** Copies the rows of a chunk from the node, part by part. */
    public void copy(CopyRequest request, Consumer<CopyPart> into, Duration deadline) {
        try {
            NodeControlServiceGrpc.newBlockingStub(checked)
                    .withInterceptors(clusterHeader)
                    .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                    .copy(request)
                    .forEachRemaining(into);
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus(name(), e);
        }
    }

    /** Has the node keep an epoch readable for copying until the returned object is closed, or the deadline passes. */
    public KeptEpoch keepEpoch(KeepEpochRequest request, Duration deadline) {
        CompletableFuture<KeepEpochResponse> begun = new CompletableFuture<>();
        Context.CancellableContext call = Context.ROOT.withCancellation();
        call.run(() -> within(deadline).keepEpoch(request, new KeptEpoch.Beginning(begun)));
        return new KeptEpoch(explained(begun), call);
    }

    private String name() {
        return "Node " + registration.nodeId() + " at " + registration.endpoint();
    }

    public String nodeId() {
        return registration.nodeId();
    }

    /** Returns the host:port at which the party's other processes reach the node. */
    public String endpoint() {
        return registration.endpoint();
    }

    private static void send(ApplyStart start, Delta delta, StreamObserver<ApplyPart> call) {
        call.onNext(ApplyPart.newBuilder().setStart(start).build());
        var change = DeltaCodec.write(delta.overflow());
        inParts(
                change.getLeaving(),
                part -> call.onNext(ApplyPart.newBuilder()
                        .setOverflow(OverflowChangeMessage.newBuilder().setLeaving(part))
                        .build()));
        inParts(
                change.getEntering(),
                part -> call.onNext(ApplyPart.newBuilder()
                        .setOverflow(OverflowChangeMessage.newBuilder().setEntering(part))
                        .build()));
        for (DeltaPiece piece : new TreeMap<>(delta.pieces()).values()) {
            var whole = DeltaCodec.write(piece);
            inParts(
                    whole.getEntries(),
                    part -> call.onNext(ApplyPart.newBuilder()
                            .setPiece(whole.toBuilder().setEntries(part))
                            .build()));
        }
        call.onCompleted();
    }

    private static void inParts(ByteString bytes, Consumer<ByteString> each) {
        for (int at = 0; at < bytes.size(); at += PART_BYTES) {
            each.accept(bytes.substring(at, Math.min(bytes.size(), at + PART_BYTES)));
        }
    }

    /** Returns whose certificate the node showed last, if that does not name the node; otherwise empty. */
    String otherName() {
        return name.other();
    }

    /** Lets the next call make a new connection; calls that run go on. */
    void reconnect() {
        channel.enterIdle();
    }

    NodeRegistration registration() {
        return registration;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private NodeControlServiceStub within(Duration deadline) {
        return NodeControlServiceGrpc.newStub(checked)
                .withInterceptors(clusterHeader)
                .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> CompletableFuture<T> explained(CompletableFuture<T> answer) {
        return answer.exceptionallyCompose(
                thrown -> CompletableFuture.failedFuture(FailureCodec.fromStatus(name(), thrown)));
    }

    /**
     * Fails if the status is that of another node: the port may have been reused while ZooKeeper still lists the old
     * node.
     */
    private NodeStatus requireSameNode(NodeStatus status) {
        if (!status.getNodeId().equals(registration.nodeId())) {
            throw FailureReason.UNAVAILABLE.because(registration.endpoint() + " answers as node '" + status.getNodeId()
                    + "', not as " + registration.nodeId() + ".");
        }
        return status;
    }
}
