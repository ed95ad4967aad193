package org.morphogen.coordinator.cluster.otherparty;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows which hosts the other party has, by the rules of {@link KnownHosts}, and stores that. Thread-safe. */
public final class OtherHosts {
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** How long a minority must be the only voice before its list counts, as after the loss of one machine of two. */
    static final Duration UNCONTESTED = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(OtherHosts.class);
    private static final int MAX_KEY_BYTES = 200;

    private final PartyDialer dialer;
    private final List<HostStore> stores;
    private final MonotonicClock clock;
    private volatile KnownHosts known;
    /** Until the stores have been read, a host in the settings may be one that is known to be removed. */
    private volatile boolean isInformed;

    private Optional<Proposal> proposal = Optional.empty();

    private record Proposal(HostList list, long sinceNanos) {}

    /**
     * The outcome of asking all hosts.
     *
     * @param members those that have answered, and may get tokens
     * @param failures why the others may not; at least one if there is no member
     */
    public record Reached(List<MemberHost> members, List<MorphogenException> failures) {}

    /** Reads the stores, and calls nobody. */
    public OtherHosts(List<Endpoint> configured, PartyDialer dialer, List<HostStore> stores, MonotonicClock clock) {
        this.dialer = dialer;
        this.stores = List.copyOf(stores);
        this.clock = clock;
        this.isInformed = stores.isEmpty();
        this.known = KnownHosts.of(configured);
        stores.forEach(store -> store.read().ifPresent(this::merge));
    }

    public static OtherHosts of(PartyName party, HostStore... stores) {
        return new OtherHosts(
                party.endpoints(),
                new PartyDialer(party.trust(), Route.DIRECT),
                List.of(stores),
                MonotonicClock.SYSTEM);
    }

    public PartyDialer dialer() {
        return dialer;
    }

    /** Returns the members, and the hosts in the settings that no removed machine has had. */
    public List<Endpoint> named() {
        return known.named().stream().map(Endpoint::parse).toList();
    }

    /** Returns also those that the party's view has listed. They get no token. */
    List<Endpoint> namedAndListed() {
        return Stream.concat(named().stream(), usable(known.listed()).stream())
                .distinct()
                .toList();
    }

    /** Notes the coordinators of the party's view. The next {@link #refresh} stores them. */
    synchronized void list(List<String> coordinators) {
        if (isInformed && !coordinators.equals(known.record().getListedList())) {
            known = known.list(
                    usable(coordinators).stream().map(Endpoint::toString).toList());
        }
    }

    /** Whether one of these removed machines could still get a token. */
    public boolean trustsAny(List<PartyHost> removed) {
        return known.members().stream().anyMatch(host -> KnownHosts.isAmong(host, removed));
    }

    /** Takes what each store knows, and gives it what it lacks. */
    private void sync() {
        List<Optional<OtherPartyRecord>> stored =
                stores.stream().map(HostStore::read).toList();
        stored.forEach(one -> one.ifPresent(this::merge));
        if (stores.stream().allMatch(HostStore::hasAnswered)) {
            isInformed = true;
        }
        for (int i = 0; isInformed && i < stores.size(); i++) {
            if (!stored.get(i).equals(Optional.of(known.record()))) {
                stores.get(i).write(known.record());
            }
        }
    }

    private synchronized void merge(OtherPartyRecord stored) {
        known = known.merge(stored);
        isInformed = true;
    }

    /** Asks all hosts at once, and then those that they have added. Takes some seconds if one is dead. */
    public Reached refresh() {
        sync();
        if (!isInformed) {
            return new Reached(
                    List.of(), List.of(FailureReason.UNAVAILABLE.because("This coordinator waits for ZooKeeper.")));
        }
        Map<String, HostAnswer> answers = new ConcurrentHashMap<>();
        Map<String, MorphogenException> failures = new ConcurrentHashMap<>();
        for (int round = 0; round < 2; round++) {
            List<String> unasked = known.hosts().stream()
                    .map(PartyHost::getAddress)
                    .filter(address -> !answers.containsKey(address) && !failures.containsKey(address))
                    .toList();
            var _ = AtOnce.ask(unasked, address -> {
                try {
                    answers.put(address, HostAnswer.of(Endpoint.parse(address), dialer));
                } catch (MorphogenException e) {
                    failures.put(address, e);
                }
                return address;
            });
            decide(answers);
        }
        sync();
        return reached(known, answers, failures);
    }

    private synchronized void decide(Map<String, HostAnswer> answers) {
        KnownHosts before = known;
        Map<PartyHost, HostList> votes =
                new HashMap<>(Maps.transformValues(believed(before, answers), this::usableList));
        KnownHosts heard = hear(before, votes);
        Optional<HostList> alone = heard.uncontested(votes);
        proposal = alone.map(list ->
                proposal.filter(old -> old.list().equals(list)).orElseGet(() -> new Proposal(list, clock.nanos())));
        known = heard.majority(votes)
                .or(() -> proposal.filter(old -> clock.nanos() - old.sinceNanos() >= UNCONTESTED.toNanos())
                        .map(Proposal::list))
                .map(heard::adopt)
                .orElse(heard);
        if (!known.named().equals(before.named())) {
            LOG.info("The other party's hosts are now {}", String.join(",", known.named()));
        }
    }

    private static KnownHosts hear(KnownHosts before, Map<PartyHost, HostList> votes) {
        KnownHosts heard = before;
        for (Map.Entry<PartyHost, HostList> vote : votes.entrySet()) {
            heard = heard.hear(vote.getKey(), vote.getValue());
        }
        return heard;
    }

    /** TLS proves a host's address. That is enough, unless a removed machine can prove the same. */
    private static Map<PartyHost, HostAnswer> believed(KnownHosts known, Map<String, HostAnswer> answers) {
        Map<PartyHost, HostAnswer> believed = new HashMap<>();
        for (PartyHost host : known.hosts()) {
            Optional.ofNullable(answers.get(host.getAddress()))
                    .filter(answer -> !known.wasRemoved(host.getAddress()) || answer.proves(host))
                    .ifPresent(answer -> believed.put(host, answer));
        }
        return believed;
    }

    private static Reached reached(
            KnownHosts known, Map<String, HostAnswer> answers, Map<String, MorphogenException> failures) {
        Map<PartyHost, HostAnswer> believed = believed(known, answers);
        List<MemberHost> members = new ArrayList<>();
        List<MorphogenException> reasons = new ArrayList<>();
        for (PartyHost host : known.hosts()) {
            String address = host.getAddress();
            HostAnswer answer = believed.get(host);
            if (answer != null && known.members().contains(host)) {
                members.add(new MemberHost(
                        Endpoint.parse(address), Optional.of(answer.tlsKey()).filter(_ -> known.wasRemoved(address))));
            } else {
                reasons.add(Optional.ofNullable(failures.get(address))
                        .orElseGet(() -> FailureReason.UNAVAILABLE.because(address
                                + " has not proved that it is still a member of that party, so it gets no token.")));
            }
        }
        return new Reached(members, reasons);
    }

    /** Returns an empty list, which is no vote, unless every entry is sound. */
    private HostList usableList(HostAnswer answer) {
        HostList list = answer.statement().getList();
        List<String> addresses =
                list.getHostsList().stream().map(PartyHost::getAddress).toList();
        boolean isSound =
                usable(addresses).stream().map(Endpoint::toString).toList().equals(addresses)
                        && list.getRemovedCount() <= KnownHosts.MAX_REMOVED
                        && Stream.concat(list.getHostsList().stream(), list.getRemovedList().stream())
                                .allMatch(host -> !host.getKey().isEmpty()
                                        && host.getKey().size() <= MAX_KEY_BYTES
                                        && parse(host.getAddress()).isPresent());
        return isSound ? list : HostList.getDefaultInstance();
    }

    private List<Endpoint> usable(List<String> addresses) {
        return wellFormed(addresses).stream().filter(this::mayDial).toList();
    }

    /** Returns those of a party's stated addresses that are well formed, and no more than a party can have. */
    public static List<Endpoint> wellFormed(List<String> addresses) {
        return addresses.stream()
                .limit(PartyName.MAX_HOSTS)
                .flatMap(address -> parse(address).stream())
                .distinct()
                .toList();
    }

    private static Optional<Endpoint> parse(String address) {
        try {
            return Optional.of(PartyName.parse(address).endpoint()).filter(_ -> !address.contains(","));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private boolean mayDial(Endpoint host) {
        try {
            dialer.channel(host, Thread::startVirtualThread).shutdownNow();
            return true;
        } catch (MorphogenException _) {
            return false;
        }
    }
}
