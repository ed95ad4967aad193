package org.morphogen.coordinator.admin;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.leader.LeaderCommands;
import org.morphogen.coordinator.generation.publication.PublishOptions;
import org.morphogen.coordinator.generation.publication.PublishStrategy;
import org.morphogen.coordinator.generation.records.RebuiltRecords;
import org.morphogen.coordinator.health.digest.DigestCollector;
import org.morphogen.coordinator.health.digest.RequestedEpoch;
import org.morphogen.coordinator.upkeep.backup.BackupFetch;
import org.morphogen.coordinator.upkeep.renewal.Renewal;
import org.morphogen.coordinator.upkeep.saving.SnapshotSaver;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.AdminServiceGrpc;
import org.morphogen.protocol.v1.AdoptRequest;
import org.morphogen.protocol.v1.AdoptResponse;
import org.morphogen.protocol.v1.ApproveRequest;
import org.morphogen.protocol.v1.ApproveResponse;
import org.morphogen.protocol.v1.ChangeList;
import org.morphogen.protocol.v1.ChangesRequest;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.DigestsPart;
import org.morphogen.protocol.v1.DigestsRequest;
import org.morphogen.protocol.v1.DrainRequest;
import org.morphogen.protocol.v1.DrainResponse;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.FetchBackupProgress;
import org.morphogen.protocol.v1.FetchBackupRequest;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationList;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.protocol.v1.NodeList;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PlanRequest;
import org.morphogen.protocol.v1.PlanResponse;
import org.morphogen.protocol.v1.PruneRequest;
import org.morphogen.protocol.v1.PruneResponse;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.protocol.v1.ReadmitRequest;
import org.morphogen.protocol.v1.ReadmitResponse;
import org.morphogen.protocol.v1.RenewRequest;
import org.morphogen.protocol.v1.RenewResponse;
import org.morphogen.protocol.v1.SaveProgress;
import org.morphogen.protocol.v1.SaveRequest;
import org.morphogen.protocol.v1.ServeRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.server.cluster.ClusterId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the calls of administrators. Every coordinator reports the party's state; only the leader accepts changes.
 * Thread-safe.
 */
public final class AdminEndpoint extends AdminServiceGrpc.AdminServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AdminEndpoint.class);

    private final PartyStateReader party;
    private final SnapshotLibrary library;
    private final Supplier<Optional<LeaderCommands>> control;
    private final PartyReport report;
    private final SnapshotSaver saver;
    private final Renewal renewal;
    private final Optional<BackupFetch> backups;
    private final SnapshotPruning pruning;
    private final ChangeHistory history;
    private final Semaphore digestPermit = new Semaphore(1);

    /**
     * Creates the endpoint.
     *
     * @param control returns what carries out changes while this coordinator leads; empty while it does not
     * @param history what administrators have changed
     */
    public AdminEndpoint(
            SnapshotLibrary library,
            Supplier<Optional<LeaderCommands>> control,
            PartyReport report,
            SnapshotSaver saver,
            Renewal renewal,
            Optional<BackupFetch> backups,
            ChangeHistory history) {
        this.party = report.party();
        this.library = library;
        this.control = control;
        this.report = report;
        this.saver = saver;
        this.renewal = renewal;
        this.backups = backups;
        this.history = history;
        this.pruning = new SnapshotPruning(report, library, saver.work());
    }

    @Override
    public void status(StatusRequest request, StreamObserver<PartyStatus> reply) {
        answer(reply, report::status);
    }

    @Override
    public void nodes(NodesRequest request, StreamObserver<NodeList> reply) {
        answer(reply, report::nodes);
    }

    @Override
    public void generations(GenerationsRequest request, StreamObserver<GenerationList> reply) {
        answer(reply, report::generations);
    }

    @Override
    public void publish(PublishRequest request, StreamObserver<PublishProgress> reply) {
        leading()
                .publish(
                        library.named(request.getSnapshot()),
                        new PublishOptions(
                                request.getAgain(), request.getOlder(), strategy(request), request.getAttempt()))
                .subscribe(reply);
    }

    private static PublishStrategy strategy(PublishRequest request) {
        if (request.getPause()) {
            return PublishStrategy.PAUSE;
        }
        return request.getRolling() ? PublishStrategy.ROLLING : PublishStrategy.SIDE_BY_SIDE;
    }

    @Override
    public void digests(DigestsRequest request, StreamObserver<DigestsPart> reply) {
        ServerCallStreamObserver<DigestsPart> caller = (ServerCallStreamObserver<DigestsPart>) reply;
        // Registers a handler although there is nothing to do: without one, gRPC throws an exception when something is
        // sent to a caller that has cancelled.
        caller.setOnCancelHandler(() -> LOG.debug("The caller has cancelled its request for digests"));
        if (!digestPermit.tryAcquire()) {
            throw FailureReason.BUSY.because(
                    "This coordinator is computing digests for another caller. Try again later.");
        }
        try {
            sendDigests(request, caller);
            reply.onCompleted();
        } finally {
            digestPermit.release();
        }
    }

    private void sendDigests(DigestsRequest request, ServerCallStreamObserver<DigestsPart> caller) {
        ClusterView view = party.currentView();
        if (!view.hasServing()) {
            throw FailureReason.NOT_SERVING.because("This party serves nothing yet.");
        }
        DigestCollector round = new DigestCollector(
                party.cluster().watch()::link, party.cluster().leaders().term(), view.getServing(), request);
        Object sending = new Object();
        caller.onNext(DigestsPart.newBuilder()
                .setStart(round.start(party.cluster().paths().party()))
                .build());
        round.run(
                chunk -> {
                    synchronized (sending) {
                        caller.onNext(DigestsPart.newBuilder().setChunk(chunk).build());
                    }
                },
                caller::isCancelled);
    }

    @Override
    public void serve(ServeRequest request, StreamObserver<GenerationInfo> reply) {
        answer(reply, () -> PartyReport.info(leading().serve(request.getGeneration())));
    }

    @Override
    public void abandon(AbandonRequest request, StreamObserver<GenerationInfo> reply) {
        answer(reply, () -> PartyReport.info(leading().abandon(request.getGeneration(), request.getForce())));
    }

    @Override
    public void adopt(AdoptRequest request, StreamObserver<AdoptResponse> reply) {
        answer(reply, () -> adopted(leading().adopt(cluster(request))));
    }

    @Override
    public void save(SaveRequest request, StreamObserver<SaveProgress> reply) {
        ServerCallStreamObserver<SaveProgress> caller = (ServerCallStreamObserver<SaveProgress>) reply;
        // Without a handler, gRPC throws an exception when something is sent to a caller that has cancelled.
        caller.setOnCancelHandler(() -> LOG.info("The caller cancelled saving a snapshot"));
        ServedGeneration serving = party.currentView().getServing();
        EpochBinding at = RequestedEpoch.of(
                request.hasBlockNumber()
                        ? DigestsRequest.newBuilder()
                                .setBlockNumber(request.getBlockNumber())
                                .build()
                        : DigestsRequest.getDefaultInstance(),
                serving);
        reply.onNext(saver.save(
                serving,
                at,
                SnapshotTarget.folder(library.folder(request.getSnapshot())),
                reply::onNext,
                caller::isCancelled));
        reply.onCompleted();
    }

    @Override
    public void fetchBackup(FetchBackupRequest request, StreamObserver<FetchBackupProgress> reply) {
        leading();
        BackupFetch fetch = backups.orElseThrow(() -> FailureReason.REQUEST_INVALID.because(
                "backups.to is not set at this coordinator. Download the backup with 'morphogen snapshot"
                        + " fetch', then publish it."));
        ((ServerCallStreamObserver<FetchBackupProgress>) reply)
                .setOnCancelHandler(
                        () -> LOG.info("The caller stopped waiting for the backup; the download continues"));
        reply.onNext(FetchBackupProgress.newBuilder()
                .setPercent(100)
                .setSnapshot(fetch.fetch(request.getBackup(), new FetchedPercent(reply)))
                .build());
        reply.onCompleted();
    }

    @Override
    public void prune(PruneRequest request, StreamObserver<PruneResponse> reply) {
        answer(reply, () -> pruning.run(request));
    }

    @Override
    public void drain(DrainRequest request, StreamObserver<DrainResponse> reply) {
        answer(
                reply,
                () -> DrainResponse.newBuilder()
                        .addAllDraining(new TreeSet<>(leading().drain(request.getNodeId(), request.getUndo())))
                        .build());
    }

    @Override
    public void renew(RenewRequest request, StreamObserver<RenewResponse> reply) {
        answer(reply, () -> {
            OptionalLong block =
                    request.hasBlockNumber() ? OptionalLong.of(request.getBlockNumber()) : OptionalLong.empty();
            long next = request.getUndo() ? renewal.forget() : renewal.request(block);
            return RenewResponse.newBuilder().setBlockNumber(next).build();
        });
    }

    @Override
    public void approve(ApproveRequest request, StreamObserver<ApproveResponse> reply) {
        answer(
                reply,
                () -> ApproveResponse.newBuilder()
                        .addAllApproved(new TreeSet<>(leading().approve(request.getNodeId(), request.getUndo())))
                        .build());
    }

    @Override
    public void readmit(ReadmitRequest request, StreamObserver<ReadmitResponse> reply) {
        answer(
                reply,
                () -> ReadmitResponse.newBuilder()
                        .addAllFaulty(leading().readmit(request.getNodeId()))
                        .build());
    }

    @Override
    public void changes(ChangesRequest request, StreamObserver<ChangeList> reply) {
        answer(
                reply,
                () -> ChangeList.newBuilder()
                        .addAllChanges(history.newest().stream()
                                .map(ChangeRecord::message)
                                .toList())
                        .addAllDoubts(report.doubts())
                        .build());
    }

    @Override
    public void plan(PlanRequest request, StreamObserver<PlanResponse> reply) {
        answer(
                reply,
                () -> PlanReport.message(
                        leading().plan(Set.copyOf(request.getDrainList()), Set.copyOf(request.getLoseList()))));
    }

    private static Optional<ClusterId> cluster(AdoptRequest request) {
        try {
            return Optional.of(request.getReplaceCluster())
                    .filter(id -> !id.isEmpty())
                    .map(ClusterId::new);
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because("replace: " + e.getMessage() + ".");
        }
    }

    private static AdoptResponse adopted(RebuiltRecords records) {
        return AdoptResponse.newBuilder()
                .setClusterId(records.cluster().hex())
                .setServing(PartyReport.info(records.served()))
                .setHead(records.serving().orElseThrow().window().getLast().binding())
                .addAllNodes(records.nodes())
                .build();
    }

    private LeaderCommands leading() {
        return control.get().orElseThrow(party::notLeader);
    }

    private static <T> void answer(StreamObserver<T> reply, Supplier<T> question) {
        reply.onNext(question.get());
        reply.onCompleted();
    }
}
