package org.morphogen.party.member;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rosters of other members that differ from this machine's. A machine with an old folder may hear from one that has been
 * removed meanwhile.
 *
 * @param rosters by the number of the offering member
 */
record Offers(Map<Integer, Roster> rosters) {

    /** Returns the roster to go by. With a quorum, only ZooKeeper orders the versions of its own ensemble. */
    Roster choose(Roster own, boolean hasQuorum) {
        Roster chosen = own;
        for (Map.Entry<Integer, Roster> offer : new TreeMap<>(rosters).entrySet()) {
            Roster theirs = offer.getValue();
            if (isTrusted(offer.getKey()) && !chosen.hasRemoved(offer.getKey())) {
                chosen = hasQuorum
                                && theirs.record().getEnsemble()
                                        <= chosen.record().getEnsemble()
                        ? RosterMerge.into(chosen, theirs)
                        : RosterMerge.of(chosen, theirs);
            }
        }
        return chosen;
    }

    /** Whether any of these members is one that no offer lists as removed. */
    boolean believes(Set<Integer> numbers) {
        return numbers.stream().anyMatch(this::isTrusted);
    }

    private boolean isTrusted(int number) {
        return rosters.values().stream().noneMatch(offer -> offer.hasRemoved(number));
    }
}
