package org.morphogen.coordinator.cluster.otherparty;

import com.google.common.collect.Maps;
import io.grpc.ManagedChannel;
import io.grpc.Status;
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
import java.util.concurrent.ConcurrentHashMap;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the other party's cluster view periodically, as clients do, and keeps the last answer for a limited time. All its
 * {@link OtherHosts#named named hosts} are called at once, each with a deadline. While none of them answers, the ones that
 * its view has listed are called too. Thread-safe.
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

    private static final Set<Status.Code> NO_REPLY = Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    private final int party;
    private final boolean isUnattended;
    private final List<Endpoint> configured;
    private final Optional<OtherHosts> hosts;
    private final PartyDialer dialer;
    private final Duration timeout;
    private final MonotonicClock clock;
    private final HostEcho echo = new HostEcho();
    private volatile Answer last;
    private volatile OtherPartyReach reach;
    /** The view of each coordinator that answered when it was last asked. */
    private final Map<Endpoint, ClusterView> answering = new HashMap<>();

    /** Those whose last call has failed. The party is silent once all that are polled have. */
    private final Set<Endpoint> failed = new HashSet<>();

    /** Those whose last call has got no reply at all. */
    private final Set<Endpoint> unreachable = ConcurrentHashMap.newKeySet();

    private final Map<Endpoint, Thread> calls = new HashMap<>();
    private volatile List<Endpoint> polled;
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
        this(party, settings, List.of(), false, timeout, clock);
    }

    /** Does the same; {@link OtherPartyView.NotNamed} explains {@code isUnattended}. */
    public OtherPartyWatch(
            int party,
            Optional<OtherPartySettings> settings,
            List<HostStore> stores,
            boolean isUnattended,
            Duration timeout,
            MonotonicClock clock) {
        this.isUnattended = isUnattended;
        this.party = party;
        this.configured = settings.map(OtherPartySettings::coordinators).orElse(List.of());
        this.dialer = settings.map(OtherPartySettings::newDialer).orElse(PartyDialer.LOOPBACK);
        this.hosts = settings.map(_ -> new OtherHosts(configured, dialer, stores, clock));
        this.timeout = timeout;
        this.clock = clock;
        this.last = new Answer(Optional.empty(), clock.nanos(), NOT_ASKED);
        this.reach = settings.isPresent() ? new OtherPartyReach(true, List.of(), "") : OtherPartyReach.NOT_NAMED;
        this.polled = named();
        configured.forEach(this::requireUsable);
    }

    /**
     * Asks the other party's coordinators. While one answers, this does not wait for those that have failed before. One thread
     * calls this.
     */
    public void poll() {
        calls.values().removeIf(call -> !call.isAlive());
        List<Endpoint> awaited = awaited();
        for (Endpoint coordinator : polled) {
            calls.computeIfAbsent(coordinator, _ -> Thread.startVirtualThread(() -> ask(coordinator)));
        }
        try {
            for (Thread call : Maps.filterKeys(calls, awaited::contains).values()) {
                call.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Endpoint> awaited() {
        choosePolled();
        return answering.isEmpty() ? polled : List.copyOf(answering.keySet());
    }

    /** Returns the other party's hosts, if the settings name it. */
    public Optional<OtherHosts> hosts() {
        return hosts;
    }

    /** Returns the hosts that are being asked, without those at which a call would only wait for its deadline. */
    public List<Endpoint> reachable() {
        return polled.stream().filter(host -> !unreachable.contains(host)).toList();
    }

    /** Repeats the other party's list of coordinators in this party's view, as far as {@link HostEcho} allows. */
    public void state(ClusterView.Builder own) {
        if (view() instanceof OtherPartyView.Known(ClusterView view)) {
            echo.state(view, own);
        }
    }

    /** Returns what clients find there now; {@link #view} bridges a short silence instead. */
    public OtherPartyReach reach() {
        return reach;
    }

    public OtherPartyView view() {
        if (hosts.isEmpty()) {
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
        if (hosts.isEmpty()) {
            return OtherPartyReadiness.NOT_NAMED;
        }
        List<OtherPartyReadiness> answers = AtOnce.ask(namedAndListed(), host -> readiness(host, snapshot));
        return Stream.of(OtherPartyReadiness.READY, OtherPartyReadiness.NOT_READY)
                .filter(answers::contains)
                .findFirst()
                .orElse(OtherPartyReadiness.AWAY);
    }

    private OtherPartyReadiness readiness(Endpoint coordinator, Bytes32 snapshot) {
        ManagedChannel channel = dialer.channel(coordinator, Thread::startVirtualThread);
        try {
            boolean isReady = RenewalServiceGrpc.newBlockingStub(channel)
                    .withInterceptors(PartyHeader.expecting(1 - party))
                    .withDeadlineAfter(dialer.route().stretched(Limits.UNARY_DEADLINE))
                    .getReadiness(GetReadinessRequest.newBuilder()
                            .setSnapshotDigest(DeltaCodec.bytes(snapshot))
                            .build())
                    .getReady();
            return isReady ? OtherPartyReadiness.READY : OtherPartyReadiness.NOT_READY;
        } catch (StatusRuntimeException e) {
            LOG.debug(
                    "Coordinator {} does not say whether it is ready: {}",
                    coordinator,
                    e.getStatus().getCode());
            return OtherPartyReadiness.AWAY;
        } finally {
            channel.shutdownNow();
        }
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
        try {
            ClusterView view = read(coordinator);
            note(coordinator, () -> noteAnswer(coordinator, view));
        } catch (RuntimeException e) {
            note(coordinator, () -> noteFailure(coordinator, e));
        }
    }

    /** The view's addresses may be out of this machine's reach, so they are left alone while a named one answers. */
    private void choosePolled() {
        boolean namedAnswers = named().stream().anyMatch(host -> !failed.contains(host));
        polled = namedAnswers ? named() : namedAndListed();
        answering.keySet().retainAll(polled);
        failed.retainAll(polled);
        unreachable.retainAll(polled);
    }

    private synchronized void note(Endpoint coordinator, Runnable outcome) {
        if (!polled.contains(coordinator)) {
            return;
        }
        boolean wasSilent = failed.containsAll(polled);
        outcome.run();
        choosePolled();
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
        if (last.view().isEmpty() || failed.containsAll(polled)) {
            LOG.info("Party {} answers at {}", 1 - party, coordinator);
        }
        failed.remove(coordinator);
        unreachable.remove(coordinator);
        isMisnamed = false;
        answering.put(coordinator, view);
        ClusterView best = answering.values().stream()
                .max(Comparator.comparing((ClusterView one) -> !one.getZookeeperAway())
                        .thenComparingLong(ClusterView::getVersion))
                .orElse(view);
        // Every coordinator counts the changes, so a new leader knows them.
        echo.hear(best, clock.nanos());
        last = new Answer(Optional.of(best), clock.nanos(), "");
        hosts.ifPresent(known -> known.list(best.getCoordinatorsList()));
    }

    private void noteFailure(Endpoint coordinator, RuntimeException cause) {
        failed.add(coordinator);
        answering.remove(coordinator);
        if (NO_REPLY.contains(Status.fromThrowable(cause).getCode())) {
            unreachable.add(coordinator);
        } else {
            unreachable.remove(coordinator);
        }
        boolean isNamed = configured.contains(coordinator);
        if (isNamed || last.problem().isEmpty() || last.problem().equals(NOT_ASKED)) {
            String problem =
                    FailureCodec.fromStatus("Coordinator " + coordinator, cause).getMessage();
            last = new Answer(last.view(), last.nanos(), String.valueOf(problem));
            isMisnamed = isNamed
                    && cause instanceof MorphogenException own
                    && own.reason() == FailureReason.SETTINGS_INVALID;
        }
    }

    private List<Endpoint> named() {
        return hosts.map(OtherHosts::named).orElse(List.of());
    }

    private List<Endpoint> namedAndListed() {
        return hosts.map(OtherHosts::namedAndListed).orElse(List.of());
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
