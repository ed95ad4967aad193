package org.morphogen.client.internal.view;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.morphogen.client.internal.view.ViewFollower.Timeouts;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster views of both parties and determines what they agree on. Checks each changed view before it is
 * used. Holds the public files of one snapshot at a time. Thread-safe.
 */
public final class CommonViewFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CommonViewFollower.class);

    private final List<Coordinators> parties;
    private final PartySeparationCheck separation;
    private final AgreedHosts hosts;
    private final List<ViewFollower> followers;
    private final ReentrantLock updating = new ReentrantLock();
    private volatile CommonView last;

    private CommonViewFollower(
            List<Coordinators> parties, PartySeparationCheck separation, AgreedHosts hosts, CommonView first) {
        this.hosts = hosts;
        hosts.note(parties, first.parties());
        this.parties = parties;
        this.separation = separation;
        this.last = first;
        this.followers = List.of(
                ViewFollower.start(parties.get(0), first.parties().get(0), Timeouts.USUAL),
                ViewFollower.start(parties.get(1), first.parties().get(1), Timeouts.USUAL));
    }

    /**
     * Reads both parties' cluster views and the public files of their snapshot. Tries all coordinators until the
     * deadline. Parties without numbers may come in either order.
     *
     * @throws MorphogenException NOT_SERVING, PARTIES_DISAGREE, PARTY_LAGS, PARTY_MISBEHAVES or SNAPSHOT_INVALID;
     *     UNAVAILABLE or a similar reason if no coordinator of a party answers
     */
    public static CommonViewFollower connect(
            Coordinators first,
            Coordinators second,
            Function<String, List<Endpoint>> recall,
            AgreedHosts hosts,
            Deadline deadline) {
        List<PartyNumbers.Claim> claims = PartyNumbers.inOrder(
                claim(first, recall.apply(AgreedHosts.key(first.configured(), second.configured())), deadline),
                claim(second, recall.apply(AgreedHosts.key(second.configured(), first.configured())), deadline));
        List<Coordinators> parties =
                claims.stream().map(PartyNumbers.Claim::party).toList();
        List<PartyView> views = claims.stream()
                .map(claim -> ViewDecoder.decode(claim.party().party(), claim.view()))
                .toList();
        PartySeparationCheck separation = new PartySeparationCheck(parties);
        separation.admitCoordinators(views);
        views = views.stream()
                .map(view -> withZooKeeper(parties.get(view.party()), view, deadline))
                .toList();
        if (AgreeingViews.among(views.subList(0, 1), views.subList(1, 2)).isEmpty()) {
            // Perhaps the parties only seem to disagree, because one coordinator is cut off from its party or belongs
            // to another cluster. So ask all coordinators.
            List<PartyView> zero = all(parties.get(0), deadline);
            List<PartyView> one = all(parties.get(1), deadline);
            views = AgreeingViews.among(zero, one)
                    .map(AgreeingViews::both)
                    .orElseGet(() -> List.of(zero.getFirst(), one.getFirst()));
        }
        AgreedGenerations agreement = AgreedGenerations.of(views.get(0), views.get(1));
        separation.admitCoordinators(views);
        separation.require(views);
        return new CommonViewFollower(
                parties, separation, hosts, new CommonView(views, agreement, fetch(parties, agreement, deadline)));
    }

    /**
     * Returns what both parties serve and agree on now. Cheap unless a cluster view has changed since the last call:
     * then this checks the new views and, for a new snapshot, fetches the public files before the deadline.
     *
     * @throws MorphogenException as {@link #connect} does
     */
    public CommonView current(Deadline deadline) {
        List<PartyView> newest =
                List.of(followers.get(0).current(), followers.get(1).current());
        separation.admitCoordinators(newest);
        return last.parties().equals(newest) ? last : update(agreeing(newest), deadline);
    }

    /**
     * Returns these views if the parties agree on them. Otherwise replaces the one that comes from another cluster than
     * the party's other coordinators, if the parties agree then. If nothing agrees, returns the views by which a
     * new client would fail.
     */
    private List<PartyView> agreeing(List<PartyView> newest) {
        return AgreeingViews.among(newest.subList(0, 1), newest.subList(1, 2))
                .or(() -> {
                    Optional<AgreeingViews> other = AgreeingViews.among(
                            followers.get(0).candidates(), followers.get(1).candidates());
                    other.ifPresent(views -> {
                        followers.get(0).prefer(views.party0());
                        followers.get(1).prefer(views.party1());
                    });
                    return other;
                })
                .map(AgreeingViews::both)
                .orElseGet(() -> followers.stream().map(ViewFollower::asStated).toList());
    }

    /** Returns a sentence for each party whose coordinators do not answer, or which lacks a node for a shard. */
    public List<String> outages() {
        List<String> outages = new ArrayList<>();
        for (int party = 0; party < followers.size(); party++) {
            if (followers.get(party).isCutOff()) {
                outages.add(followers.get(party).outage()
                        + parties.get(party)
                                .route()
                                .proxy()
                                .map(proxy -> " Check that the proxy " + proxy + " is running.")
                                .orElse(""));
            } else if (lacksNode(party)) {
                outages.add("Party " + party + " has no node ready for a part of the state.");
            }
        }
        return outages;
    }

    /** Returns whether none of a party's coordinators answers. */
    public boolean isCutOff(int party) {
        return followers.get(party).isCutOff();
    }

    /** Returns whether a party's view has a shard without a ready replica. */
    public boolean lacksNode(int party) {
        return last.served(party).lacksNode();
    }

    /** Returns the chain id in each party's newest valid view. */
    public List<OptionalLong> chainIds() {
        return followers.stream().map(ViewFollower::chainId).toList();
    }

    /** Returns the coordinators of party 0 and of party 1. */
    public List<Coordinators> parties() {
        return parties;
    }

    /** Stops following the views. */
    @Override
    public void close() {
        followers.forEach(ViewFollower::close);
    }

    private CommonView update(List<PartyView> newest, Deadline deadline) {
        AgreedGenerations agreement = AgreedGenerations.of(newest.get(0), newest.get(1));
        separation.require(newest);
        lockBefore(deadline);
        try {
            if (!last.parties().equals(newest)) {
                boolean sameSnapshot =
                        last.snapshot().digest().equals(agreement.party0().digest());
                last = new CommonView(
                        newest, agreement, sameSnapshot ? last.snapshot() : fetch(parties, agreement, deadline));
                hosts.note(parties, newest);
            }
            return last;
        } finally {
            updating.unlock();
        }
    }

    private void lockBefore(Deadline deadline) {
        try {
            if (updating.tryLock(deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw FailureReason.DEADLINE_PASSED.because("The public files of the newest snapshot did not arrive in time.");
    }

    /** A stored name could mark this client, so it is used only once no configured host has a view to go on with. */
    private static PartyNumbers.Claim claim(Coordinators party, List<Endpoint> stored, Deadline deadline) {
        if (!party.configured().containsAll(stored)) {
            Optional<ClusterView> view = party.trySideBySide(deadline, CommonViewFollower::get)
                    .filter(own -> own.hasServing() && !own.getZookeeperAway());
            if (view.isPresent()) {
                return new PartyNumbers.Claim(party, view.get());
            }
            party.fallBackOn(stored);
        }
        return new PartyNumbers.Claim(party, party.askSideBySide(deadline, CommonViewFollower::get));
    }

    private static PartyView read(Coordinators party, Deadline deadline) {
        return party.askSideBySide(deadline, (channel, tryUntil) -> read(party, channel, tryUntil));
    }

    /** Replaces the view of a coordinator that has lost ZooKeeper, if another one has not. */
    private static PartyView withZooKeeper(Coordinators party, PartyView first, Deadline deadline) {
        if (!first.isZooKeeperAway() || party.endpoints().size() == 1) {
            return first;
        }
        return party.trySideBySide(deadline, (channel, until) -> {
                    PartyView view = read(party, channel, until);
                    if (view.isZooKeeperAway()) {
                        throw FailureReason.UNAVAILABLE.because("The coordinator has lost ZooKeeper.");
                    }
                    return view;
                })
                .orElse(first);
    }

    /** Asks all coordinators of a party and returns their cluster views, at least one, the newest version first. */
    private static List<PartyView> all(Coordinators party, Deadline deadline) {
        List<PartyView> views = new ArrayList<>();
        for (Endpoint coordinator : party.endpoints()) {
            try {
                views.add(party.ask(coordinator, channel -> read(party, channel, Coordinators.halfOf(deadline))));
            } catch (MorphogenException e) {
                LOG.debug("{} sent no view: {}", party.name(coordinator), e.getMessage());
            }
        }
        views.sort((one, other) -> Long.compareUnsigned(other.version(), one.version()));
        return views.isEmpty() ? List.of(read(party, deadline)) : views;
    }

    private static PartyView read(Coordinators party, ManagedChannel channel, Deadline until) {
        return ViewDecoder.decode(party.party(), get(channel, until));
    }

    private static ClusterView get(ManagedChannel channel, Deadline until) {
        return ClusterViewServiceGrpc.newBlockingStub(channel)
                .withDeadline(until)
                .get(GetViewRequest.getDefaultInstance());
    }

    /**
     * Fetches the snapshot's public files from party 0, or else from party 1. Either will do, since both parties state
     * the same digest, against which the files are checked.
     */
    private static PublishedSnapshot fetch(List<Coordinators> parties, AgreedGenerations agreement, Deadline deadline) {
        Bytes32 digest = agreement.party0().digest();
        try {
            return PublishedSnapshot.fetch(parties.get(0), digest, Coordinators.halfOf(deadline));
        } catch (MorphogenException e) {
            if (!e.reason().isRetryableAtAnotherCoordinator()) {
                throw e;
            }
            return PublishedSnapshot.fetch(parties.get(1), digest, deadline);
        }
    }
}
