package org.morphogen.coordinator.upkeep.renewal;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GetReadinessRequest;
import org.morphogen.protocol.v1.Readiness;
import org.morphogen.protocol.v1.RenewalServiceGrpc;

/** Tells the other party, and so anybody, whether this one is ready for a snapshot. Thread-safe. */
public final class RenewalEndpoint extends RenewalServiceGrpc.RenewalServiceImplBase {
    private final Switchover switchover;
    private final Supplier<Optional<ClusterView>> view;

    public RenewalEndpoint(Switchover switchover, Supplier<Optional<ClusterView>> view) {
        this.switchover = switchover;
        this.view = view;
    }

    @Override
    public void getReadiness(GetReadinessRequest request, StreamObserver<Readiness> reply) {
        ByteString snapshot = request.getSnapshotDigest();
        boolean ready = switchover.isReadyFor(DeltaCodec.snapshotDigest(snapshot))
                || view.get()
                        .filter(known -> known.getServing().getSnapshotDigest().equals(snapshot))
                        .isPresent();
        reply.onNext(Readiness.newBuilder().setReady(ready).build());
        reply.onCompleted();
    }
}
