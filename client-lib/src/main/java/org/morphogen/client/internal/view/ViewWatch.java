package org.morphogen.client.internal.view;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.transport.Endpoint;

/** One watch of a coordinator's view, which ends if no first view comes or if its connection is dead. */
final class ViewWatch {
    private final Coordinators party;
    private final ManagedChannel channel;
    private final Heartbeat heartbeat;
    private final CountDownLatch firstView = new CountDownLatch(1);
    private volatile boolean isHung;
    private volatile Optional<Duration> silence = Optional.empty();

    ViewWatch(Coordinators party, Endpoint coordinator, ManagedChannel channel) {
        this.party = party;
        this.channel = channel;
        this.heartbeat = Heartbeat.of(party, coordinator, channel);
    }

    /** The watch's connection is dead, and so the party's other ones may be. */
    static final class DeadConnectionException extends RuntimeException {
        final Duration silence;

        DeadConnectionException(Duration silence) {
            super("the connection fell silent: the network has changed or is down");
            this.silence = silence;
        }
    }

    /** Reads views until the watch ends; returns false as soon as one is not accepted. */
    boolean read(ViewFollower.Timeouts timeouts, Predicate<PartyView> accepts) {
        Thread guard = Thread.startVirtualThread(() -> guard(timeouts.firstView()));
        try {
            Iterator<ClusterView> views = ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeouts.watch().toNanos(), TimeUnit.NANOSECONDS)
                    .watch(WatchViewRequest.newBuilder().setDifferences(true).build());
            List<GenerationView> previous = List.of();
            while (views.hasNext()) {
                firstView.countDown();
                PartyView view = ViewDecoder.decode(party.party(), views.next(), previous);
                previous = view.serving().isPresent() ? view.answered() : List.of();
                if (!accepts.test(view)) {
                    return false;
                }
            }
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED && firstView.getCount() == 0) {
                checkOnceMore();
            }
            if (silence.isPresent()) {
                throw new DeadConnectionException(silence.get());
            }
            throw isHung
                    ? Status.UNAVAILABLE.withDescription("it sends no view").asRuntimeException()
                    : e;
        } finally {
            guard.interrupt();
        }
    }

    private void guard(Duration firstViewTimeout) {
        try {
            if (firstView.await(party.route().stretched(firstViewTimeout).toNanos(), TimeUnit.NANOSECONDS)) {
                silence = Optional.of(heartbeat.awaitDeath());
            } else {
                isHung = true;
            }
            channel.shutdownNow();
        } catch (InterruptedException e) {
            // The watch has ended.
        }
    }

    /** The next watch's connection could not show a change of network in the last seconds of this one. */
    private void checkOnceMore() {
        try {
            heartbeat.check().ifPresent(found -> silence = Optional.of(found));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
