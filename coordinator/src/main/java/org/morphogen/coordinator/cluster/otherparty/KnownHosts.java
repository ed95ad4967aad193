package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.protocol.v1.RemovalClaim;
import org.morphogen.transport.Endpoint;

/**
 * What this party knows of the other one's hosts, and the rules by which that changes. A removed machine keeps its name
 * and keys, and may claim that it is the others who were removed. So one host's word can take the tokens from another,
 * but it takes a majority to change the list. Pure.
 */
record KnownHosts(OtherPartyRecord record) {
    /** Twice the machines that a party can enrol in its life. */
    static final int MAX_REMOVED = 512;

    /** Two coordinators may count to the same version, and must then choose alike. */
    private static final Comparator<OtherPartyRecord> ORDER = Comparator.comparingLong(OtherPartyRecord::getVersion)
            .thenComparing(OtherPartyRecord::toByteString, ByteString.unsignedLexicographicalComparator());

    /** Begins with the hosts that the settings name. */
    static KnownHosts of(List<Endpoint> configured) {
        List<String> names =
                configured.stream().map(Endpoint::toString).distinct().toList();
        return new KnownHosts(OtherPartyRecord.newBuilder()
                .addAllConfigured(names.stream().sorted().toList())
                .setList(HostList.newBuilder()
                        .addAllHosts(names.stream()
                                .map(name ->
                                        PartyHost.newBuilder().setAddress(name).build())
                                .toList()))
                .build());
    }

    /** Returns the hosts whose word counts. */
    List<PartyHost> hosts() {
        return record.getList().getHostsList();
    }

    /** Returns the hosts that may get tokens: those of which none has said that they are removed. */
    List<PartyHost> members() {
        return hosts().stream()
                .filter(host -> record.getClaimsList().stream()
                        .noneMatch(claim -> claim.getRemoved().equals(host)))
                .toList();
    }

    /** Whether a removed machine has had this address, and so may still have a certificate for it. */
    boolean wasRemoved(String address) {
        return record.getList().getRemovedList().stream()
                .anyMatch(gone -> gone.getAddress().equals(address));
    }

    /** Returns where to make calls that need no token. */
    List<String> named() {
        List<String> own = addresses(members().isEmpty() ? hosts() : members());
        return Stream.concat(own.stream(), undecided(record.getConfiguredList()))
                .toList();
    }

    private static List<String> addresses(List<PartyHost> hosts) {
        return hosts.stream().map(PartyHost::getAddress).toList();
    }

    /** Whether a host is one of these removed machines. A replacement may have the address of one, but never its key. */
    static boolean isAmong(PartyHost host, List<PartyHost> removed) {
        return removed.stream()
                .anyMatch(gone -> host.getKey().isEmpty()
                        ? gone.getAddress().equals(host.getAddress())
                        : gone.getKey().equals(host.getKey()));
    }

    /** Notes whom one of the hosts calls removed. */
    KnownHosts hear(PartyHost speaker, HostList stated) {
        return edit(next -> hosts().stream()
                .filter(host -> isAmong(host, stated.getRemovedList()))
                .forEach(host ->
                        next.addClaims(RemovalClaim.newBuilder().setBy(speaker).setRemoved(host))));
    }

    /** Returns the list that more than half of the hosts state. */
    Optional<HostList> majority(Map<PartyHost, HostList> answers) {
        Collection<HostList> votes =
                hosts().stream().filter(answers::containsKey).map(answers::get).toList();
        return votes.stream()
                .filter(list -> 2 * Collections.frequency(votes, list) > hosts().size())
                .filter(list -> list.getHostsCount() > 0)
                .findFirst();
    }

    /** Returns the list that every host states which answers at all, if one of them is a member. */
    Optional<HostList> uncontested(Map<PartyHost, HostList> answers) {
        return members().stream()
                .filter(answers::containsKey)
                .map(answers::get)
                .filter(list ->
                        list.getHostsCount() > 0 && answers.values().stream().allMatch(list::equals))
                .findFirst();
    }

    KnownHosts adopt(HostList list) {
        return edit(next -> next.getListBuilder()
                .clearHosts()
                .addAllHosts(list.getHostsList())
                .addAllRemoved(list.getRemovedList()));
    }

    /** Notes the coordinators of a view. They rest on one host's word, so they get no token. */
    KnownHosts list(List<String> coordinators) {
        return edit(next -> next.clearListed().addAllListed(coordinators));
    }

    /** Returns those of them on which the list of hosts has no verdict. */
    List<String> listed() {
        return undecided(record.getListedList()).toList();
    }

    private Stream<String> undecided(List<String> names) {
        return names.stream().filter(name -> !addresses(hosts()).contains(name) && !wasRemoved(name));
    }

    /** Adds what a file or another coordinator knows. No merge forgets a removal. */
    KnownHosts merge(OtherPartyRecord stored) {
        if (!stored.getConfiguredList().equals(record.getConfiguredList())) {
            return record.getVersion() == 0 ? afterRenaming(stored) : this;
        }
        boolean isLater = ORDER.compare(stored, record) > 0;
        OtherPartyRecord earlier = isLater ? record : stored;
        return new KnownHosts(isLater ? stored : record)
                .edit(next -> next.addAllClaims(earlier.getClaimsList())
                        .getListBuilder()
                        .addAllRemoved(earlier.getList().getRemovedList()));
    }

    /** The operator has named other hosts, which ends a dispute. It does not readmit a removed machine. */
    private KnownHosts afterRenaming(OtherPartyRecord before) {
        List<PartyHost> earlier = before.getList().getHostsList();
        List<PartyHost> removed = before.getList().getRemovedList();
        List<PartyHost> named = hosts().stream()
                .map(host -> earlier.stream()
                        .filter(known -> known.getAddress().equals(host.getAddress()))
                        .findFirst()
                        .orElse(host))
                .filter(host -> !isAmong(host, removed))
                .toList();
        return adopt(HostList.newBuilder()
                .addAllHosts(named.isEmpty() ? earlier : named)
                .addAllRemoved(removed)
                .build());
    }

    /** Drops the removed hosts, and the claims by and about those that are gone. A change that leaves no host is not made. */
    private KnownHosts edit(Consumer<OtherPartyRecord.Builder> change) {
        OtherPartyRecord.Builder next = record.toBuilder();
        change.accept(next);
        List<PartyHost> all =
                next.getList().getRemovedList().stream().distinct().toList();
        List<PartyHost> removed = all.subList(Math.max(0, all.size() - MAX_REMOVED), all.size());
        List<PartyHost> hosts = next.getList().getHostsList().stream()
                .filter(host -> !isAmong(host, removed))
                .toList();
        List<RemovalClaim> claims = next.getClaimsList().stream()
                .filter(claim -> hosts.contains(claim.getBy()) && hosts.contains(claim.getRemoved()))
                .distinct()
                .toList();
        next.setList(HostList.newBuilder().addAllHosts(hosts).addAllRemoved(removed))
                .clearClaims()
                .addAllClaims(claims);
        return hosts.isEmpty() || next.build().equals(record)
                ? this
                : new KnownHosts(next.setVersion(record.getVersion() + 1).build());
    }
}
