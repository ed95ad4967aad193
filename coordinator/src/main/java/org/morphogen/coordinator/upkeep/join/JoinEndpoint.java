package org.morphogen.coordinator.upkeep.join;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.transfer.FilePieces;
import org.morphogen.coordinator.cluster.transfer.SnapshotEndpoint;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.DescribeJoinRequest;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.protocol.v1.FindRenewalRequest;
import org.morphogen.protocol.v1.JoinDescription;
import org.morphogen.protocol.v1.JoinPreparation;
import org.morphogen.protocol.v1.JoinServiceGrpc;
import org.morphogen.protocol.v1.PairRequest;
import org.morphogen.protocol.v1.PairResponse;
import org.morphogen.protocol.v1.PrepareJoinRequest;
import org.morphogen.protocol.v1.RenewedSnapshot;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.fairness.Uplink;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;
import org.morphogen.server.grpc.StreamSender;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Answers a party that joins. Transfers take their turns with all other callers of the port, and have limits of their
 * own besides, which leave processor and disk to wallets. Thread-safe.
 */
public final class JoinEndpoint extends JoinServiceGrpc.JoinServiceImplBase {
    static final int MAX_TRANSFERS = 4;

    /** Bytes a second for all transfers together: half of a gigabit connection. */
    private static final ByteSize MAX_RATE = new ByteSize(60 << 20);

    private final int party;
    private final JoinSnapshots snapshots;
    private final Pairing pairing;
    private final Runnable onPrepare;
    private final Supplier<List<SnapshotDirectory>> renewed;
    private final FairShares transfers = new FairShares(MAX_TRANSFERS, FairShares.Victim.IDLEST);
    private final Uplink line = new Uplink(Optional.of(MAX_RATE), Optional.empty(), MonotonicClock.SYSTEM);

    /** The snapshot that FindRenewal has named last. Fetch sends it although it is not on offer for a join. */
    private volatile Optional<SnapshotDirectory> askedRenewal = Optional.empty();

    private JoinEndpoint(
            int party,
            JoinSnapshots snapshots,
            Pairing pairing,
            Runnable onPrepare,
            Supplier<List<SnapshotDirectory>> renewed) {
        this.pairing = pairing;
        this.onPrepare = onPrepare;
        this.renewed = renewed;
        this.party = party;
        this.snapshots = snapshots;
    }

    /** Returns the service for callers with the file's token; fails with SETTINGS_INVALID if it has none. */
    public static BindableService guarded(
            int party,
            JoinSnapshots snapshots,
            Path tokenFile,
            Pairing pairing,
            Runnable onPrepare,
            Supplier<List<SnapshotDirectory>> renewed) {
        return JoinToken.guarding(new JoinEndpoint(party, snapshots, pairing, onPrepare, renewed), tokenFile);
    }

    @Override
    public void describe(DescribeJoinRequest request, StreamObserver<JoinDescription> reply) {
        JoinRules now = snapshots.currentRules();
        reply.onNext(JoinDescription.newBuilder()
                .setParty(party)
                .setMatrixBytes(now.matrixBytes())
                .setSettled(now.settled())
                .build());
        reply.onCompleted();
    }

    @Override
    public void prepare(PrepareJoinRequest request, StreamObserver<JoinPreparation> reply) {
        askedRenewal = Optional.empty();
        onPrepare.run();
        reply.onNext(snapshots.prepare(Optional.of(request.getBegunDigest())
                .filter(digest -> !digest.isEmpty())
                .map(DeltaCodec::snapshotDigest)));
        reply.onCompleted();
    }

    @Override
    public void findRenewal(FindRenewalRequest request, StreamObserver<RenewedSnapshot> reply) {
        SnapshotDirectory found = renewed.get().stream()
                .filter(snapshot -> snapshot.manifest().block().number() == request.getBlockNumber())
                .findFirst()
                .orElseThrow(() -> FailureReason.SNAPSHOT_UNKNOWN.because("This party has no renewal of that block."));
        askedRenewal = Optional.of(found);
        reply.onNext(RenewedSnapshot.newBuilder()
                .setSnapshotDigest(DeltaCodec.bytes(found.digest()))
                .setMatrixBytes(found.manifest().matrixBytes())
                .build());
        reply.onCompleted();
    }

    @Override
    public void pair(PairRequest request, StreamObserver<PairResponse> reply) {
        pairing.accept(request);
        reply.onNext(PairResponse.getDefaultInstance());
        reply.onCompleted();
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FilePiece> reply) {
        Bytes32 digest = DeltaCodec.snapshotDigest(request.getSnapshotDigest());
        SnapshotDirectory snapshot =
                askedRenewal.filter(asked -> asked.digest().equals(digest)).orElseGet(() -> snapshots.find(digest));
        FairShares.Share place =
                OpenCall.takePlace(transfers, Refusal.FILE, "This party is sending too many files. Try again later.");
        try {
            FilePieces pieces = SnapshotEndpoint.publicPieces(snapshot, request);
            StreamSender.start(reply, paced(pieces, Peer.current()), pieces::close, place::close);
        } catch (RuntimeException e) {
            place.close();
            throw e;
        }
    }

    private StreamSender.Source<FilePiece> paced(FilePieces pieces, Peer peer) {
        return sender -> {
            while (pieces.hasNext()) {
                FilePiece piece = pieces.next();
                line.await(peer, piece.getData().size());
                sender.send(piece);
            }
        };
    }
}
