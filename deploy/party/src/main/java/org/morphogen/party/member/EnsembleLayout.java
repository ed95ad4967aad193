package org.morphogen.party.member;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.morphogen.protocol.v1.Member;

/** The servers of a ZooKeeper ensemble, as the lines of its dynamic configuration by server id. */
record EnsembleLayout(SortedMap<Integer, String> servers) {

    private static final String VOTER = ":participant";
    private static final String OBSERVER = ":observer";
    private static final Pattern LINE =
            Pattern.compile("(?m)^server\\.(\\d{1,3})=(\\S+:\\d+:\\d+:(?:participant|observer))$");

    static EnsembleLayout of(List<Member> members, List<Member> voters) {
        SortedMap<Integer, String> servers = new TreeMap<>();
        for (Member machine : members) {
            servers.put(machine.getNumber(), line(machine, voters.contains(machine)));
        }
        return new EnsembleLayout(servers);
    }

    private static String line(Member machine, boolean votes) {
        return MemberPort.QUORUM.of(machine) + ":"
                + MemberPort.ELECTION.of(machine).port() + (votes ? VOTER : OBSERVER);
    }

    /** Returns the same servers at the addresses that the roster has for them. */
    EnsembleLayout movedTo(Roster roster) {
        SortedMap<Integer, String> moved = new TreeMap<>(servers);
        for (Member machine :
                roster.members().stream().filter(entry -> entry.getMoves() > 0).toList()) {
            moved.computeIfPresent(machine.getNumber(), (_, line) -> line(machine, line.endsWith(VOTER)));
        }
        return new EnsembleLayout(moved);
    }

    EnsembleLayout withObserver(Member machine) {
        SortedMap<Integer, String> more = new TreeMap<>(servers);
        more.put(machine.getNumber(), line(machine, false));
        return new EnsembleLayout(more);
    }

    static EnsembleLayout wantedBy(Roster roster) {
        return of(roster.active(), roster.voters());
    }

    static EnsembleLayout parse(String text) {
        SortedMap<Integer, String> servers = new TreeMap<>();
        LINE.matcher(text).results().forEach(line -> servers.put(Integer.parseInt(line.group(1)), line.group(2)));
        return new EnsembleLayout(servers);
    }

    Set<Integer> voters() {
        return Maps.filterValues(servers, line -> line.endsWith(VOTER)).keySet();
    }

    /** Returns what each server does, by id. ZooKeeper may spell an address differently, so layouts are compared by this. */
    Map<Integer, Boolean> votes() {
        return Maps.transformValues(servers, line -> line.endsWith(VOTER));
    }

    /**
     * Returns the layouts to try in turn, until ZooKeeper takes one. The second drops the observers that are to vote: ZooKeeper
     * counts no observer towards a new quorum, but it does count a server that follows from outside the ensemble.
     */
    List<EnsembleLayout> stepsTowards(EnsembleLayout wanted) {
        if (votes().equals(wanted.votes())) {
            return List.of();
        }
        EnsembleLayout fewer = new EnsembleLayout(Maps.filterKeys(
                servers, id -> voters().contains(id) || !wanted.voters().contains(id)));
        return fewer.equals(this) ? List.of(wanted) : List.of(wanted, fewer);
    }

    List<String> lines() {
        return servers.entrySet().stream()
                .map(server -> "server." + server.getKey() + "=" + server.getValue())
                .toList();
    }
}
