package org.morphogen.client.internal.view;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the newest cluster view of one party, on its own virtual thread, until closed. Watches one coordinator at a
 * time; when that watch ends, watches the next coordinator after a pause, which grows while watches are short.
 * Meanwhile the last view stays usable, since nodes answer its epochs without coordinators. Thread-safe.
 *
 * <p>A view with a lower version than the newest comes from a coordinator that is behind the others, or from a party
 * that has lost its records and counts from the start again. A view of another cluster comes from a misconfigured
 * coordinator, or from a party that was set up again. In both cases the other coordinators are asked in turn. The view
 * is accepted once all of them have been asked for a while and none has sent the newest one, or once a lookup finds
 * that the other party agrees with that cluster instead of the present one.
 *
 * <p>A coordinator that has lost ZooKeeper is left for the next. If all have, they are asked in turn, slowly.
 */
final class ViewFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ViewFollower.class);

    /**
     * If a watch of a coordinator ends sooner than this, the pause before the next watch grows, whatever the
     * coordinator sent.
     */
    private static final long LONG_WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * How long to trust that a coordinator sends the party's newest cluster view.
     *
     * @param lag time in which a new view reaches all coordinators
     * @param watch time after which another coordinator is watched: a coordinator that is cut off from its party sends
     *     nothing new and does not notice it
     * @param firstView time after which a coordinator that has sent nothing counts as hung; keepalive does not notice that
     *     before the connection is ready
     */
    record Timeouts(Duration lag, Duration watch, Duration firstView) {
        static final Timeouts USUAL =
                new Timeouts(Duration.ofSeconds(10), Duration.ofMinutes(5), Limits.UNARY_DEADLINE);
    }

    /** The time and the attempt since which the coordinators have sent only views older than the newest known one. */
    private record Behind(long sinceNanos, int sinceAttempt) {}

    /** The newest valid cluster view, and the failure to report if the party has sent an invalid one since. */
    private record LatestView(PartyView newest, Optional<MorphogenException> broken) {}

    private record Seen(PartyView view, long nanos) {}

    private final Coordinators coordinators;
    private final Timeouts timeouts;
    private final Thread thread;
    private volatile LatestView latest;
    /** The last view of another cluster than the present one, if some coordinator has sent one. */
    private volatile Optional<Seen> otherCluster = Optional.empty();
    /** The party's last view, if that serves nothing and an older one was kept in its place. */
    private volatile Optional<PartyView> empty = Optional.empty();

    private volatile boolean closed;
    // Only the follower's own thread uses the next three fields.
    private int attempt;
    /** The coordinators that have lost ZooKeeper, since one last had it. */
    private final Set<Endpoint> withoutZooKeeper = new HashSet<>();

    private Optional<Behind> behind = Optional.empty();

    private ViewFollower(Coordinators coordinators, PartyView first, Timeouts timeouts) {
        this.coordinators = coordinators;
        this.timeouts = timeouts;
        this.latest = new LatestView(first, Optional.empty());
        this.thread = Thread.ofVirtual()
                .name("morphogen-view-" + coordinators.party())
                .unstarted(this::follow);
    }

    /** Starts following a party's cluster view. {@code first} is the view that was already read. */
    static ViewFollower start(Coordinators coordinators, PartyView first, Timeouts timeouts) {
        ViewFollower follower = new ViewFollower(coordinators, first, timeouts);
        follower.thread.start();
        return follower;
    }

    /**
     * Returns the newest cluster view; fails with PARTY_MISBEHAVES if the party's last message was not a valid view.
     */
    PartyView current() {
        LatestView now = latest;
        if (now.broken().isPresent()) {
            MorphogenException broken = now.broken().get();
            throw broken.reason()
                    .because(String.valueOf(broken.getMessage()))
                    .with(broken.facts())
                    .causedBy(broken);
        }
        return now.newest();
    }

    OptionalLong chainId() {
        return latest.newest().chainId();
    }

    /** Returns whether every coordinator has failed since one last sent a view. */
    boolean isCutOff() {
        return coordinators.isCutOff();
    }

    /** Returns what to tell the user of a party that is cut off, with the first cause. */
    String outage() {
        return "No coordinator of party " + coordinators.party() + " answers."
                + coordinators
                        .reachability()
                        .firstCause()
                        .map(why -> " " + why + (why.endsWith(".") ? "" : "."))
                        .orElse("");
    }

    /** Returns the newest cluster view, and the last one of another cluster if some coordinator has sent one. */
    List<PartyView> candidates() {
        PartyView newest = latest.newest();
        // A coordinator that still sends it is watched again within this time.
        long valid = timeouts.lag()
                .plus(timeouts.watch().multipliedBy(coordinators.endpoints().size()))
                .toNanos();
        Stream<PartyView> other = otherCluster.stream()
                .filter(seen -> System.nanoTime() - seen.nanos() < valid)
                .map(Seen::view)
                .filter(view -> !view.cluster().equals(newest.cluster()));
        return Stream.concat(Stream.of(newest), other).toList();
    }

    /** Returns the view that a new client would get, to explain a failure with; fails as that client would. */
    PartyView asStated() {
        if (isCutOff()) {
            throw FailureReason.UNAVAILABLE.because(outage());
        }
        return empty.orElseGet(this::current);
    }

    /** Changes to the cluster of this view, which is one of {@link #candidates}. */
    void prefer(PartyView view) {
        if (!view.cluster().equals(latest.newest().cluster())) {
            LOG.warn(
                    "Party {}: its coordinators belong to different clusters; following the one that the other party"
                            + " agrees with.",
                    view.party());
            latest = new LatestView(view, Optional.empty());
            otherCluster = Optional.empty();
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        coordinators.shared().close();
    }

    private void follow() {
        int failures = 0;
        try {
            for (Endpoint next = coordinators.inTurn(0); !closed; attempt++) {
                long beganNanos = System.nanoTime();
                next = coordinators.after(next, !watch(next));
                Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
                if (took.toNanos() > LONG_WATCH_NANOS) {
                    failures = 0;
                }
                Thread.sleep(
                        withoutZooKeeper.containsAll(coordinators.endpoints())
                                ? timeouts.lag()
                                : pause(coordinators, ++failures, took));
            }
        } catch (InterruptedException e) {
            LOG.debug("Party {}: no longer following its view.", coordinators.party());
        }
    }

    /**
     * Returns the pause after a watch. Attempts at a party that is cut off are spaced from their starts, so that one
     * that has hung adds no pause.
     */
    static Duration pause(Coordinators party, int shortWatches, Duration took) {
        int retries = party.reachability().failedWatches() - party.endpoints().size();
        if (retries <= 0) {
            return Coordinators.BACKOFF.jitteredAfter(shortWatches);
        }
        long millis = Coordinators.OFFLINE_BACKOFF.after(retries).toMillis();
        long jitter = ThreadLocalRandom.current().nextLong(millis / 8);
        return Duration.ofMillis(Math.max(0, millis + jitter - took.toMillis()));
    }

    /** Returns whether the watch has ended with nothing against its coordinator. */
    private boolean watch(Endpoint coordinator) {
        try {
            return coordinators.ask(coordinator, channel -> read(coordinator, channel));
        } catch (ViewWatch.DeadConnectionException e) {
            lost(coordinators.name(coordinator) + ": " + e.getMessage());
            coordinators.reachability().dropSilent(e.silence);
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.PARTY_MISBEHAVES
                    && coordinators.configured().contains(coordinator)) {
                latest = new LatestView(latest.newest(), Optional.of(e));
            }
            if (!closed && e.reason() != FailureReason.DEADLINE_PASSED) {
                lost(String.valueOf(e.getMessage()));
            }
            return e.reason() == FailureReason.DEADLINE_PASSED;
        }
        return false;
    }

    private void lost(String why) {
        coordinators.reachability().watchFailed(why);
        coordinators.shared().retireAll();
        // Each coordinator is named once, or a night without a network would fill the log.
        int failures = coordinators.reachability().failedWatches();
        if (failures <= coordinators.endpoints().size()) {
            LOG.warn("Lost the view of party {}: {}", coordinators.party(), why);
        }
    }

    /**
     * Watches the coordinator's cluster view. If the coordinator has too many watchers already, requests its view once
     * instead.
     */
    private boolean read(Endpoint coordinator, ManagedChannel channel) {
        try {
            return new ViewWatch(coordinators, coordinator, channel).read(timeouts, view -> accept(coordinator, view));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
                throw e;
            }
            return accept(
                    coordinator,
                    ViewDecoder.decode(
                            coordinators.party(),
                            ClusterViewServiceGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(coordinators.route().stretched(Limits.UNARY_DEADLINE))
                                    .get(GetViewRequest.getDefaultInstance())));
        }
    }

    /** Accepts the view if it is the newest; returns false if the other coordinators should be asked first. */
    private boolean accept(Endpoint sender, PartyView view) {
        coordinators.reachability().viewArrived();
        PartyView newest = latest.newest();
        boolean lower = Long.compareUnsigned(view.version(), newest.version()) < 0
                || !view.cluster().equals(newest.cluster());
        if (view.isZooKeeperAway() && coordinators.endpoints().size() > 1) {
            withoutZooKeeper.retainAll(coordinators.endpoints());
            withoutZooKeeper.add(sender);
            // An older view from there is no sign that the party counts from the start again.
            if (!lower) {
                latest = new LatestView(view, Optional.empty());
            }
            return false;
        }
        withoutZooKeeper.clear();
        if (lower && view.serving().isEmpty()) {
            // The party serves nothing yet after a restart. Its nodes still answer for what it served before, so keep
            // that view.
            empty = Optional.of(view);
            return true;
        }
        empty = Optional.empty();
        if (lower && !hasRestarted()) {
            otherCluster = Optional.of(view)
                    .filter(other -> !other.cluster().equals(newest.cluster()))
                    .map(other -> new Seen(other, System.nanoTime()))
                    .or(() -> otherCluster);
            return false;
        }
        if (lower) {
            LOG.warn("Party {} has restarted with new records; following its new views.", view.party());
        }
        LOG.debug("Party {}: view {}.", view.party(), Long.toUnsignedString(view.version()));
        coordinators.prefer(sender);
        behind = Optional.empty();
        latest = new LatestView(view, Optional.empty());
        return true;
    }

    /**
     * Returns whether the party's view versions have started again from the beginning: all coordinators were asked, had
     * time to receive the newest version, and none sent it.
     */
    private boolean hasRestarted() {
        Behind since = behind.orElseGet(() -> new Behind(System.nanoTime(), attempt));
        behind = Optional.of(since);
        return attempt - since.sinceAttempt() >= coordinators.endpoints().size()
                && System.nanoTime() - since.sinceNanos() >= timeouts.lag().toNanos();
    }
}
