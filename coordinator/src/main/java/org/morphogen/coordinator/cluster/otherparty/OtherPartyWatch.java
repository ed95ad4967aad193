package org.morphogen.coordinator.cluster.otherparty;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.QueryCall;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetReadinessRequest;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.RenewalServiceGrpc;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.PartyName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the other party's cluster view periodically, as clients do, and keeps the last answer for a limited time. The
 * other party's coordinators are called in turn, one call at a time, each with a deadline. While none of those in the
 * settings answers, the ones that its last view lists are called too. Thread-safe.
 */
public final class OtherPartyWatch {
    private static final Logger LOG = LoggerFactory.getLogger(OtherPartyWatch.class);

    /**
     * Largest cluster view in bytes that is accepted from the other party. A valid one fits into a znode, so it is
     * smaller.
     */
    private static final int MAX_VIEW_BYTES = 1 << 20;

    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(30);

    private static final String NOT_ASKED = "It has not been asked yet.";

    private final int party;
    private final boolean isUnattended;
    private final Optional<OtherPartySettings> settings;
    private final PartyDialer dialer;
    private final Duration timeout;
    private final MonotonicClock clock;
    private volatile Answer last;
    private volatile OtherPartyReach reach;
    /** The view of each coordinator that answered when it was last asked. */
    private final Map<Endpoint, ClusterView> answering = new HashMap<>();

    /** Those that have failed since the last answer. The party is silent once all that are polled have. */
    private final Set<Endpoint> failed = new HashSet<>();

    private List<Endpoint> polled;
    private int next;
    private boolean isMisnamed;

    /**
     * The other party's last cluster view and the time when it was received. {@code problem} is the newest failure since
     * then, of a named coordinator if there is one.
     */
    private record Answer(Optional<ClusterView> view, long nanos, String problem) {}

    /**
     * Creates a watch that knows nothing before the first {@link #poll}. Fails with SETTINGS_INVALID if the other party's
     * coordinators cannot be called with these settings.
     *
     * @param party number of this party, not of the other one
     * @param settings how to reach the other party's coordinators; if empty, no calls are made
     * @param timeout how long the last answer counts without a new one
     */
    public OtherPartyWatch(int party, Optional<OtherPartySettings> settings, Duration timeout, MonotonicClock clock) {
        this(party, settings, false, timeout, clock);
    }

    /** Does the same; {@link OtherPartyView.NotNamed} explains {@code isUnattended}. */
    public OtherPartyWatch(
            int party,
            Optional<OtherPartySettings> settings,
            boolean isUnattended,
            Duration timeout,
            MonotonicClock clock) {
        this.isUnattended = isUnattended;
        this.party = party;
        this.settings = settings;
        this.dialer = settings.map(OtherPartySettings::newDialer).orElse(PartyDialer.LOOPBACK);
        this.timeout = timeout;
        this.clock = clock;
        this.last = new Answer(Optional.empty(), clock.nanos(), NOT_ASKED);
        this.reach = settings.isPresent() ? new OtherPartyReach(true, List.of(), "") : OtherPartyReach.NOT_NAMED;
        this.polled = named();
        polled.forEach(this::requireUsable);
    }

    /** Asks the next of the other party's coordinators. One thread calls this. */
    public void poll() {
        if (settings.isPresent()) {
            ask(polled.get(next));
        }
    }

    /** Returns what clients find there now; {@link #view} bridges a short silence instead. */
    public OtherPartyReach reach() {
        return reach;
    }

    public OtherPartyView view() {
        if (settings.isEmpty()) {
            return new OtherPartyView.NotNamed(isUnattended);
        }
        Answer now = last;
        boolean recent = clock.nanos() - now.nanos() < timeout.toNanos();
        return now.view()
                .filter(_ -> recent)
                .<OtherPartyView>map(OtherPartyView.Known::new)
                .orElseGet(() -> new OtherPartyView.Unreachable(now.problem()));
    }

    /**
     * Sends a query to one of the other party's nodes, as clients do, and waits for the answer. Fails with the reason
     * why there is none.
     *
     * @param node host:port from the other party's view
     */
    public AnswerRows query(String node, QueryRequest request) {
        ManagedChannel channel = dialer.channel(Endpoint.parse(node), Thread::startVirtualThread);
        try {
            return QueryCall.send(
                            "Node " + node + " of party " + (1 - party),
                            channel,
                            request,
                            dialer.route().stretched(QUERY_DEADLINE))
                    .join();
        } catch (CompletionException e) {
            throw FailureCodec.fromStatus(
                    "Node " + node, Optional.ofNullable(e.getCause()).orElse(e));
        } finally {
            channel.shutdownNow();
        }
    }

    /** Asks every coordinator now, since only the leader knows. */
    public OtherPartyReadiness readiness(Bytes32 snapshot) {
        if (settings.isEmpty()) {
            return OtherPartyReadiness.NOT_NAMED;
        }
        OtherPartyReadiness otherwise = OtherPartyReadiness.AWAY;
        for (Endpoint coordinator : namedAndListed()) {
            ManagedChannel channel = dialer.channel(coordinator, Thread::startVirtualThread);
            try {
                if (RenewalServiceGrpc.newBlockingStub(channel)
                        .withInterceptors(PartyHeader.expecting(1 - party))
                        .withDeadlineAfter(dialer.route().stretched(Limits.UNARY_DEADLINE))
                        .getReadiness(GetReadinessRequest.newBuilder()
                                .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                                .build())
                        .getReady()) {
                    return OtherPartyReadiness.READY;
                }
                otherwise = OtherPartyReadiness.NOT_READY;
            } catch (StatusRuntimeException e) {
                LOG.debug(
                        "Coordinator {} does not say whether it is ready: {}",
                        coordinator,
                        e.getStatus().getCode());
            } finally {
                channel.shutdownNow();
            }
        }
        return otherwise;
    }

    private void requireUsable(Endpoint coordinator) {
        try {
            dialer.channel(coordinator, Thread::startVirtualThread).shutdownNow();
        } catch (MorphogenException e) {
            throw e.reason()
                    .because("otherParty: " + e.getMessage())
                    .with(e.facts())
                    .causedBy(e);
        }
    }

    private void ask(Endpoint coordinator) {
        boolean wasSilent = failed.containsAll(polled);
        try {
            ClusterView view = read(coordinator);
            if (last.view().isEmpty() || wasSilent) {
                LOG.info("Party {} answers at {}", 1 - party, coordinator);
            }
            noteAnswer(coordinator, view);
        } catch (RuntimeException e) {
            noteFailure(coordinator, e);
        }
        // The view's addresses may be out of this machine's reach, so they are left alone while a named one answers.
        polled = named().stream().anyMatch(answering::containsKey) ? named() : namedAndListed();
        next = (polled.indexOf(coordinator) + 1) % polled.size();
        answering.keySet().retainAll(polled);
        boolean isSilent = failed.containsAll(polled);
        if (isSilent && !wasSilent) {
            LOG.warn("Party {} does not answer. {}", 1 - party, last.problem());
        }
        List<ClusterView> views = answering.values().stream()
                .sorted(Comparator.comparingLong(ClusterView::getVersion).reversed())
                .toList();
        reach = new OtherPartyReach(true, views, isSilent ? last.problem() : "", isMisnamed);
    }

    private void noteAnswer(Endpoint coordinator, ClusterView view) {
        failed.clear();
        isMisnamed = false;
        answering.put(coordinator, view);
        ClusterView best = Stream.concat(Stream.of(view), answering.values().stream())
                .filter(one -> !one.getZookeeperAway())
                .findFirst()
                .orElse(view);
        last = new Answer(Optional.of(best), clock.nanos(), "");
    }

    private void noteFailure(Endpoint coordinator, RuntimeException cause) {
        failed.add(coordinator);
        answering.remove(coordinator);
        boolean isNamed = named().contains(coordinator);
        if (isNamed || last.problem().isEmpty()) {
            String problem =
                    FailureCodec.fromStatus("Coordinator " + coordinator, cause).getMessage();
            last = new Answer(last.view(), last.nanos(), String.valueOf(problem));
            isMisnamed = isNamed
                    && cause instanceof MorphogenException own
                    && own.reason() == FailureReason.SETTINGS_INVALID;
        }
    }

    private List<Endpoint> named() {
        return settings.stream()
                .flatMap(other -> other.coordinators().stream())
                .distinct()
                .toList();
    }

    private List<Endpoint> namedAndListed() {
        Stream<Endpoint> listed = last.view().stream()
                .flatMap(view -> view.getCoordinatorsList().stream())
                .limit(PartyName.MAX_HOSTS)
                .flatMap(address -> usable(address).stream());
        return Stream.concat(named().stream(), listed).distinct().toList();
    }

    private Optional<Endpoint> usable(String address) {
        try {
            Endpoint coordinator = PartyName.parse(address).endpoint();
            requireUsable(coordinator);
            return Optional.of(coordinator);
        } catch (IllegalArgumentException | MorphogenException _) {
            return Optional.empty();
        }
    }

    /** Asks one coordinator for its view now. Fails with a MorphogenException, or with the status of the call. */
    public ClusterView read(Endpoint coordinator) {
        ManagedChannel channel = dialer.channel(coordinator, Thread::startVirtualThread);
        try {
            ClusterView view = ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withMaxInboundMessageSize(MAX_VIEW_BYTES)
                    .withDeadlineAfter(dialer.route().stretched(Limits.UNARY_DEADLINE))
                    .get(GetViewRequest.getDefaultInstance());
            if (view.getParty() != 1 - party) {
                throw FailureReason.SETTINGS_INVALID
                        .because("otherParty.coordinators: " + coordinator + " is not of party " + (1 - party) + ".")
                        .with("endpoint", coordinator.toString());
            }
            return view;
        } finally {
            channel.shutdownNow();
        }
    }
}
