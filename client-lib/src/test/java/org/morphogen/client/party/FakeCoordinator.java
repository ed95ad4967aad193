package org.morphogen.client.party;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.protocol.v1.BlockHeaders;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc.ClusterViewServiceImplBase;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.GetAccessListRequest;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.PackedAccessList;
import org.morphogen.protocol.v1.SnapshotServiceGrpc.SnapshotServiceImplBase;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** A coordinator with a real server that sends the view and the files it was given. */
public final class FakeCoordinator implements AutoCloseable {
    private volatile ByteString accessList = ByteString.EMPTY;
    private volatile List<ByteString> headers = List.of();
    private final List<StreamObserver<ClusterView>> watchers = new CopyOnWriteArrayList<>();
    private final List<FetchRequest> fetches = new CopyOnWriteArrayList<>();
    private final Map<String, byte[]> files = new HashMap<>();
    private final Map<ByteString, Map<String, byte[]>> filesOfOthers = new HashMap<>();
    private final Endpoint endpoint;
    private volatile Server server;
    private ClusterView view;
    private int pieceBytes = 1000;
    private int breakAfterPieces = Integer.MAX_VALUE;
    private boolean silent;
    private boolean leavesFilesOpen;
    private boolean endsWatches;
    private boolean refusesWatches;
    private final AtomicInteger watches = new AtomicInteger();
    private final List<Call> calls = new CopyOnWriteArrayList<>();

    /** A method's name, and the connection over which it was called. */
    public record Call(String method, SocketAddress connection) {}

    FakeCoordinator(ClusterView view, Map<String, byte[]> files) {
        this.view = view;
        this.files.putAll(files);
        this.server = start(0);
        this.endpoint = new Endpoint("127.0.0.1", server.getPort());
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns the current view. */
    public synchronized ClusterView view() {
        return view;
    }

    /** Changes the view and sends it to all watchers. */
    public synchronized void publish(ClusterView next) {
        view = next;
        watchers.forEach(watcher -> watcher.onNext(next));
    }

    /** Replaces the content of a file. */
    public synchronized void replaceFile(String file, byte[] bytes) {
        files.put(file, bytes);
    }

    /** Adds the files of another snapshot. */
    public synchronized void addFiles(FakeSnapshot other) {
        filesOfOthers.put(ByteString.copyFrom(other.digest().bytes()), other.files());
    }

    /** Sends files in pieces of {@code bytesEach} bytes, and breaks the stream after this number of pieces. */
    public synchronized void sendFiles(int bytesEach, int pieces) {
        pieceBytes = bytesEach;
        breakAfterPieces = pieces;
    }

    /** Answers every request for headers with these. */
    public void sendHeaders(List<BlockHeader> all) {
        headers = all.stream().map(one -> ByteString.copyFrom(one.rlp())).toList();
    }

    /** Stops answering requests. */
    public synchronized void fallSilent() {
        silent = true;
    }

    /** Sends complete files but does not end their streams. */
    public synchronized void leaveFilesOpen() {
        leavesFilesOpen = true;
    }

    /** Ends every new watch after its first view. */
    public synchronized void endWatches() {
        endsWatches = true;
    }

    /** Returns how many watches clients have started. */
    public int watches() {
        return watches.get();
    }

    /** Returns how many clients watch the view now. */
    public int watchers() {
        return watchers.size();
    }

    /** Returns all file requests so far. */
    public List<FetchRequest> fetches() {
        return List.copyOf(fetches);
    }

    /** Returns all calls so far. */
    public List<Call> calls() {
        return List.copyOf(calls);
    }

    /** Refuses new watches, like a coordinator with too many watchers. */
    public synchronized void refuseWatches() {
        refusesWatches = true;
    }

    /** Restarts the server at the same endpoint with this view. */
    public void restart(ClusterView next) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination();
        synchronized (this) {
            watchers.clear();
            view = next;
        }
        server = start(endpoint.port());
    }

    private Server start(int port) {
        try {
            return GrpcServers.server(
                            new Endpoint("127.0.0.1", port),
                            TlsSettings.NONE,
                            List.of(logged(new Views()), new Files()),
                            List.of(),
                            Executors.newVirtualThreadPerTaskExecutor())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BindableService logged(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new CallLog());
    }

    /** Breaks all watches. */
    public void breakWatches() {
        watchers.forEach(watcher -> watcher.onError(Status.UNAVAILABLE.asRuntimeException()));
        watchers.clear();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private synchronized boolean isSilent() {
        return silent;
    }

    private final class CallLog implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            calls.add(new Call(
                    String.valueOf(call.getMethodDescriptor().getBareMethodName()),
                    Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))));
            return next.startCall(call, headers);
        }
    }

    private final class Views extends ClusterViewServiceImplBase {
        @Override
        public void get(GetViewRequest request, StreamObserver<ClusterView> answer) {
            if (!isSilent()) {
                answer.onNext(view());
                answer.onCompleted();
            }
        }

        @Override
        public void getHeaders(GetHeadersRequest request, StreamObserver<BlockHeaders> answer) {
            answer.onNext(BlockHeaders.newBuilder().addAllHeaders(headers).build());
            answer.onCompleted();
        }

        @Override
        public void getAccessList(GetAccessListRequest request, StreamObserver<PackedAccessList> answer) {
            answer.onNext(PackedAccessList.newBuilder().setGzip(accessList).build());
            answer.onCompleted();
        }

        @Override
        public void getBlock(GetBlockRequest request, StreamObserver<BlockPart> answer) {
            answer.onNext(BlockPart.newBuilder().setData(accessList).build());
            answer.onCompleted();
        }

        @Override
        public void watch(WatchViewRequest request, StreamObserver<ClusterView> answer) {
            synchronized (FakeCoordinator.this) {
                ((ServerCallStreamObserver<ClusterView>) answer).setOnCancelHandler(() -> watchers.remove(answer));
                watches.incrementAndGet();
                if (refusesWatches) {
                    answer.onError(Status.RESOURCE_EXHAUSTED.asRuntimeException());
                    return;
                }
                answer.onNext(view);
                if (endsWatches) {
                    answer.onCompleted();
                } else {
                    watchers.add(answer);
                }
            }
        }
    }

    /** Sends these bytes for any block, and for its access list. */
    public void serveAccessList(ByteString gzip) {
        accessList = gzip;
    }

    private final class Files extends SnapshotServiceImplBase {
        @Override
        public void fetch(FetchRequest request, StreamObserver<FilePiece> answer) {
            fetches.add(request);
            synchronized (FakeCoordinator.this) {
                byte[] bytes = filesOfOthers
                        .getOrDefault(request.getSnapshotDigest(), files)
                        .get(request.getFile());
                if (bytes == null) {
                    answer.onError(Status.NOT_FOUND.asRuntimeException());
                    return;
                }
                int at = (int) request.getOffset();
                for (int piece = 0; piece < breakAfterPieces; piece++) {
                    int length = Math.min(pieceBytes, bytes.length - at);
                    answer.onNext(FilePiece.newBuilder()
                            .setOffset(at)
                            .setData(ByteString.copyFrom(bytes, at, length))
                            .setTotalBytes(bytes.length)
                            .build());
                    at += length;
                    if (at == bytes.length) {
                        if (!leavesFilesOpen) {
                            answer.onCompleted();
                        }
                        return;
                    }
                }
                answer.onError(Status.UNAVAILABLE.asRuntimeException());
            }
        }
    }
}
