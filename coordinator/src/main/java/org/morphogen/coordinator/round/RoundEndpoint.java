package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.DeleteRoundRequest;
import org.morphogen.protocol.v1.DeleteRoundResponse;
import org.morphogen.protocol.v1.FinishRoundRequest;
import org.morphogen.protocol.v1.ListRoundsRequest;
import org.morphogen.protocol.v1.PublicationPart;
import org.morphogen.protocol.v1.PublicationRequest;
import org.morphogen.protocol.v1.PublishPart;
import org.morphogen.protocol.v1.PublishStart;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundServiceGrpc;
import org.morphogen.protocol.v1.StartRoundRequest;
import org.morphogen.protocol.v1.WatchRoundRequest;
import org.morphogen.round.FileParts;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;
import org.morphogen.server.grpc.StreamSender;

/** The service for those who start rounds, publish in them and wait for them. Thread-safe. */
public final class RoundEndpoint extends RoundServiceGrpc.RoundServiceImplBase {
    /** The methods that change nothing. */
    public static final Set<String> READING = Set.of(
            RoundServiceGrpc.getWatchMethod().getFullMethodName(),
            RoundServiceGrpc.getListMethod().getFullMethodName());

    private static final long LONGEST_PAUSE_MILLIS = 500;

    private final RoundReader reader;
    private final RoundChanges changes;
    private final Supplier<Optional<RoundControl>> control;
    private final Supplier<MorphogenException> notLeader;
    private final PublicationFolder folder;

    /**
     * Creates the service.
     *
     * @param control returns what makes changes while this coordinator leads; empty while it does not
     * @param notLeader returns the failure with which it then refuses them
     * @param folder for publications that are arriving
     */
    public RoundEndpoint(
            RoundReader reader,
            RoundChanges changes,
            Supplier<Optional<RoundControl>> control,
            Supplier<MorphogenException> notLeader,
            PublicationFolder folder) {
        this.reader = reader;
        this.changes = changes;
        this.control = control;
        this.notLeader = notLeader;
        this.folder = folder;
    }

    private RoundControl leading() {
        return control.get().orElseThrow(notLeader);
    }

    @Override
    public void start(StartRoundRequest request, StreamObserver<Round> reply) {
        answer(reply, reader.message(leading().start(request.getName(), id(request.getId()), plan(request.getPlan()))));
    }

    private static RoundPlan plan(RoundPlanMessage plan) {
        return new RoundPlan(plan.getPublishersList(), plan.getValueBytes(), Duration.ofSeconds(plan.getKeepSeconds()));
    }

    @Override
    public void finish(FinishRoundRequest request, StreamObserver<Round> reply) {
        answer(reply, reader.message(leading().finish(id(request.getId()), request.getWithoutList())));
    }

    @Override
    public void delete(DeleteRoundRequest request, StreamObserver<DeleteRoundResponse> reply) {
        leading().delete(id(request.getId()));
        answer(reply, DeleteRoundResponse.getDefaultInstance());
    }

    @Override
    public void list(ListRoundsRequest request, StreamObserver<Round> reply) {
        StreamSender.start(reply, reader.all().iterator(), () -> {});
    }

    @Override
    public void publication(PublicationRequest request, StreamObserver<PublicationPart> reply) {
        PublicationFile file = leading().publication(id(request.getId()), sha256(request.getSha256()));
        FileParts parts = new FileParts(file.path());
        Iterator<PublicationPart> messages = new Iterator<>() {
            @Override
            public boolean hasNext() {
                return parts.hasNext();
            }

            @Override
            public PublicationPart next() {
                return PublicationPart.newBuilder().setRecords(parts.next()).build();
            }
        };
        StreamSender.start(reply, messages, () -> {
            parts.close();
            file.close();
        });
    }

    @Override
    public StreamObserver<PublishPart> publish(StreamObserver<Round> reply) {
        RoundControl leader = leading();
        return new StreamObserver<>() {
            private Optional<PublishStart> start = Optional.empty();
            private Optional<PublicationFile> file = Optional.empty();

            @Override
            public void onNext(PublishPart part) {
                try {
                    take(part);
                } catch (RuntimeException e) {
                    // The call ends with this failure, and nothing else comes.
                    file.ifPresent(PublicationFile::close);
                    throw e;
                }
            }

            private void take(PublishPart part) {
                if (part.hasStart() == start.isPresent()) {
                    throw FailureReason.REQUEST_INVALID.because("start: must be sent once, before all records.");
                }
                if (part.hasStart()) {
                    PublishStart what = part.getStart();
                    start = Optional.of(what);
                    file = Optional.of(folder.create(leader.room(id(what.getId()), what.getPublisher())));
                } else {
                    file.orElseThrow().add(part.getRecords());
                }
            }

            @Override
            public void onError(Throwable failed) {
                file.ifPresent(PublicationFile::close);
            }

            @Override
            public void onCompleted() {
                try {
                    PublishStart what =
                            start.orElseThrow(() -> FailureReason.REQUEST_INVALID.because("start: is missing."));
                    Bytes32 sha256 = sha256(what.getSha256());
                    file.orElseThrow().finish(sha256);
                    answer(
                            reply,
                            reader.message(
                                    leader.publish(id(what.getId()), what.getPublisher(), sha256, file.orElseThrow())));
                } finally {
                    file.ifPresent(PublicationFile::close);
                }
            }
        };
    }

    @Override
    public void watch(WatchRoundRequest request, StreamObserver<Round> reply) {
        ServerCallStreamObserver<Round> caller = (ServerCallStreamObserver<Round>) reply;
        // Without a handler, gRPC throws an exception when something is sent to a caller that has cancelled.
        caller.setOnCancelHandler(changes::note);
        Thread.ofVirtual().name("watch-round").start(() -> watch(request, caller));
    }

    private void watch(WatchRoundRequest request, ServerCallStreamObserver<Round> caller) {
        try {
            Optional<Round> sent = Optional.empty();
            while (!caller.isCancelled()) {
                long seen = changes.count();
                Optional<Round> now = sent.isEmpty() && request.getId().isEmpty()
                        ? named(request.getName())
                        : find(id(sent.map(Round::getId).orElse(request.getId())));
                if (now.isEmpty()) {
                    caller.onError(RoundControl.unknown());
                    return;
                }
                if (!now.equals(sent) && caller.isReady()) {
                    caller.onNext(now.get());
                    sent = now;
                }
                changes.awaitMoreThan(seen, LONGEST_PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (MorphogenException e) {
            caller.onError(e);
        }
    }

    // A coordinator may hear of a round later than others, or not at all. So the leader alone says that there is none.

    private Optional<Round> named(String name) {
        requireCurrent();
        return reader.named(name).or(() -> leading().named(name).map(reader::message));
    }

    private Optional<Round> find(RoundId id) {
        requireCurrent();
        return reader.find(id).or(() -> leading().find(id).map(reader::message));
    }

    private void requireCurrent() {
        if (!reader.isCurrent()) {
            throw FailureReason.UNAVAILABLE.because("This coordinator has no connection to ZooKeeper.");
        }
    }

    private static RoundId id(ByteString bytes) {
        return RoundId.of(bytes.toByteArray());
    }

    private static Bytes32 sha256(ByteString bytes) {
        if (bytes.size() != Bytes32.LENGTH) {
            throw FailureReason.REQUEST_INVALID.because("sha256: must be " + Bytes32.LENGTH + " bytes.");
        }
        return Bytes32.of(bytes.toByteArray());
    }

    private static <T> void answer(StreamObserver<T> reply, T value) {
        reply.onNext(value);
        reply.onCompleted();
    }
}
