package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.DropRoundRequest;
import org.morphogen.protocol.v1.DropRoundResponse;
import org.morphogen.protocol.v1.GetPublicationRequest;
import org.morphogen.protocol.v1.HoldRoundRequest;
import org.morphogen.protocol.v1.HoldRoundResponse;
import org.morphogen.protocol.v1.NodeControlServiceGrpc;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PublicationPart;
import org.morphogen.protocol.v1.PutPublicationPart;
import org.morphogen.protocol.v1.PutPublicationResponse;
import org.morphogen.protocol.v1.PutPublicationStart;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.protocol.v1.RoundTableInfo;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * A node with a real server that holds rounds: publications on what stands for its disk, tables in what stands for its memory.
 * Something may happen before and after anything that it does. Thread-safe.
 */
final class RoundNode extends NodeControlServiceGrpc.NodeControlServiceImplBase implements AutoCloseable {
    private final String id;
    private final Consumer<RoundNode> between;
    private final Server server;
    private final NodeLink link;
    private final Map<ByteString, Map<ByteString, ByteString>> disk = new HashMap<>();
    private final Map<ByteString, RoundTableInfo> tables = new HashMap<>();
    private final AtomicInteger publicationRequests = new AtomicInteger();
    private long newestTerm;
    private int callsAway;
    private int deaths;

    /** @param between runs before and after each call, and may have the node die */
    RoundNode(String id, Consumer<RoundNode> between) throws IOException {
        this.id = id;
        this.between = between;
        this.server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        TlsSettings.NONE,
                        List.of(this),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
        this.link = new NodeLink(
                registration(), Optional::empty, TlsSettings.NONE, Thread::startVirtualThread, () -> false);
    }

    NodeRegistration registration() {
        return new NodeRegistration(id, "127.0.0.1:" + server.getPort(), 1 << 20);
    }

    NodeLink link() {
        return link;
    }

    NodeObservation observation() {
        return new NodeObservation(
                registration(),
                Optional.of(NodeStatus.newBuilder()
                        .setNodeId(id)
                        .setMemoryLimitBytes(1 << 20)
                        .build()),
                0,
                "",
                "");
    }

    /** Forgets what is in memory, and answers nothing for the next {@code calls} calls. */
    synchronized void die(int calls) {
        tables.clear();
        deaths++;
        callsAway = calls;
    }

    synchronized void loseDisk() {
        disk.clear();
        die(0);
    }

    int publicationRequests() {
        return publicationRequests.get();
    }

    /** Returns whether anything of a round is on disk. */
    synchronized boolean holds(ByteString round) {
        return disk.containsKey(round);
    }

    synchronized Optional<RoundTableInfo> table(ByteString round) {
        return Optional.ofNullable(tables.get(round));
    }

    /** Does something for a leader, unless the node is away; the answer is lost if the node dies meanwhile. */
    private <T> void answer(long term, StreamObserver<T> caller, Supplier<T> what) {
        int before = enter(term);
        between.accept(this);
        T answer = work(before, what);
        between.accept(this);
        requireAlive(before);
        caller.onNext(answer);
        caller.onCompleted();
    }

    private synchronized int enter(long term) {
        if (callsAway > 0) {
            callsAway--;
            throw FailureReason.UNAVAILABLE.because("The node is away.");
        }
        if (term < newestTerm) {
            throw FailureReason.STALE_TERM.because("Another coordinator leads.");
        }
        newestTerm = term;
        return deaths;
    }

    private synchronized <T> T work(int before, Supplier<T> what) {
        requireAlive(before);
        return what.get();
    }

    private synchronized void requireAlive(int before) {
        if (deaths != before) {
            throw FailureReason.UNAVAILABLE.because("The node has died.");
        }
    }

    @Override
    public void holdRound(HoldRoundRequest request, StreamObserver<HoldRoundResponse> caller) {
        answer(request.getTerm(), caller, () -> {
            Map<ByteString, ByteString> has = disk.computeIfAbsent(request.getId(), round -> new HashMap<>());
            List<ByteString> needed = request.getPublicationsList().stream()
                    .map(RoundPublication::getSha256)
                    .toList();
            List<ByteString> lacking =
                    needed.stream().filter(one -> !has.containsKey(one)).toList();
            if (!lacking.isEmpty() || !request.getComplete()) {
                return HoldRoundResponse.newBuilder().addAllLacking(lacking).build();
            }
            RoundTableInfo table = tables.computeIfAbsent(request.getId(), round -> tableOf(needed));
            return HoldRoundResponse.newBuilder().setTable(table).build();
        });
    }

    /** Returns what stands for the table that follows from these publications. */
    static RoundTableInfo tableOf(List<ByteString> publications) {
        ByteString digest = ByteString.copyFrom(
                Sha256.of(ByteString.copyFrom(publications).toByteArray()).bytes());
        return RoundTableInfo.newBuilder().setMaster(digest).setSha256(digest).build();
    }

    @Override
    public StreamObserver<PutPublicationPart> putPublication(StreamObserver<PutPublicationResponse> caller) {
        return new StreamObserver<>() {
            private PutPublicationStart start = PutPublicationStart.getDefaultInstance();
            private ByteString records = ByteString.EMPTY;

            @Override
            public void onNext(PutPublicationPart part) {
                if (part.hasStart()) {
                    start = part.getStart();
                } else {
                    records = records.concat(part.getRecords());
                }
            }

            @Override
            public void onError(Throwable failed) {
                // The leader has gone; nothing counts.
            }

            @Override
            public void onCompleted() {
                answer(start.getTerm(), caller, () -> {
                    disk.computeIfAbsent(start.getId(), round -> new HashMap<>())
                            .put(start.getSha256(), records);
                    return PutPublicationResponse.getDefaultInstance();
                });
            }
        };
    }

    @Override
    public void getPublication(GetPublicationRequest request, StreamObserver<PublicationPart> caller) {
        publicationRequests.incrementAndGet();
        answer(request.getTerm(), caller, () -> {
            ByteString records = disk.getOrDefault(request.getId(), Map.of()).get(request.getSha256());
            if (records == null) {
                throw FailureReason.ROUND_UNKNOWN.because("This node lacks it.");
            }
            return PublicationPart.newBuilder().setRecords(records).build();
        });
    }

    @Override
    public void dropRound(DropRoundRequest request, StreamObserver<DropRoundResponse> caller) {
        answer(request.getTerm(), caller, () -> {
            disk.remove(request.getId());
            tables.remove(request.getId());
            return DropRoundResponse.getDefaultInstance();
        });
    }

    @Override
    public void close() {
        link.close();
        server.shutdownNow();
    }
}
