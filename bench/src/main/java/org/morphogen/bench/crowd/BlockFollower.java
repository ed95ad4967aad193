package org.morphogen.bench.crowd;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.morphogen.bench.measure.LoopbackCallers;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.GetHeadersRequest;
import org.morphogen.protocol.v1.WatchViewRequest;

/** A wallet's traffic with the coordinator: the view, and this party's half of headers, blocks and change lists. Thread-safe. */
final class BlockFollower implements AutoCloseable {
    private static final int MAX_WAIT_SECONDS = 60;

    private final int wallet;
    private final ManagedChannel channel;
    private final ClusterViewServiceGrpc.ClusterViewServiceStub coordinator;
    private final Tally tally;
    private final CountDownLatch hasView = new CountDownLatch(1);
    private volatile EpochBinding head = EpochBinding.getDefaultInstance();

    BlockFollower(int wallet, Target target, Tally tally) {
        this.wallet = wallet;
        this.tally = tally;
        channel = LoopbackCallers.channel(wallet, target.coordinator());
        coordinator = ClusterViewServiceGrpc.newStub(channel);
        coordinator.watch(WatchViewRequest.newBuilder().setDifferences(true).build(), new Call<>() {
            @Override
            public void onNext(ClusterView view) {
                follow(view.getServing().getHead());
            }
        });
    }

    /** Returns the newest epoch, once there is one. */
    EpochBinding head() throws InterruptedException {
        if (!hasView.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("wallet " + wallet + " received no view");
        }
        return head;
    }

    private void follow(EpochBinding next) {
        long number = next.getBlockNumber();
        if (hasView.getCount() == 0 && number != head.getBlockNumber() && (number + wallet) % 2 == 0) {
            coordinator.getHeaders(
                    GetHeadersRequest.newBuilder().addBlockNumbers(number).build(), new Call<>());
            coordinator.getChangeList(
                    GetChangeListRequest.newBuilder()
                            .setBlockHash(next.getBlockHash())
                            .build(),
                    new Call<>());
            coordinator.getBlock(
                    GetBlockRequest.newBuilder()
                            .setBlockNumber(number)
                            .setBlockHash(next.getBlockHash())
                            .build(),
                    new Call<>());
        }
        head = next;
        hasView.countDown();
    }

    private class Call<T> implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            // Receiving it is all the load that the party sees.
        }

        @Override
        public void onError(Throwable failure) {
            if (!channel.isShutdown()) {
                tally.failed(String.valueOf(failure.getMessage()));
            }
        }

        @Override
        public void onCompleted() {
            // Nothing waits for it.
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
