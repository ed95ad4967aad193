package org.morphogen.node.handover;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.TlsSettings;

/**
 * Copies the overflow of an epoch from another replica; every replica has the whole list. Calls block.
 *
 * @param donors the replicas to ask, one after the other
 */
public record OverflowCopier(long generation, DonorReplicas donors, TlsSettings tls, Executor executor) {
    /**
     * Returns the overflow of an epoch. Fails with UNAVAILABLE if no replica is named, or with the failure of the last
     * one.
     */
    public Overflow copy(Epoch at) {
        MorphogenException last = FailureReason.UNAVAILABLE.because(
                "This node needs the overflow from another replica, but the leader has named none.");
        for (Endpoint donor : donors.named().endpoints()) {
            try {
                return copy(donor, at);
            } catch (MorphogenException e) {
                last = e;
            }
        }
        throw last;
    }

    private Overflow copy(Endpoint donor, Epoch at) {
        OverflowRequest request = OverflowRequest.newBuilder()
                .setGeneration(generation)
                .setEpoch(at.number())
                .setEpochMark(ByteString.copyFrom(at.mark()))
                .build();
        ManagedChannel channel = GrpcChannels.channel(donor, tls, executor);
        try {
            Overflow overflow = Overflow.decode(QueryServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Limits.UNARY_DEADLINE.toNanos(), TimeUnit.NANOSECONDS)
                    .overflow(request)
                    .getEntries()
                    .toByteArray());
            if (!overflow.digest().equals(at.overflow())) {
                throw new IllegalArgumentException("overflow: belongs to another epoch");
            }
            return overflow;
        } catch (StatusRuntimeException e) {
            throw FailureCodec.fromStatus("Replica " + donor, e);
        } catch (IllegalArgumentException e) {
            throw FailureReason.PARTY_MISBEHAVES
                    .because("Replica " + donor + " sent a wrong list: " + e.getMessage() + ".")
                    .causedBy(e);
        } finally {
            channel.shutdownNow();
        }
    }
}
