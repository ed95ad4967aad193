package org.morphogen.party.member;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The newer rosters that other members have offered. A machine that was away may hear from one that has been removed meanwhile.
 *
 * @param rosters by the number of the offering member
 */
record Offers(Map<Integer, Roster> rosters) {

    /** Returns the newest offer that neither comes from a removed machine nor brings one back. */
    Optional<Roster> newest(Roster own) {
        return Maps.filterKeys(rosters, this::isTrusted).values().stream()
                .filter(offer -> own.record().getRemovedList().stream().noneMatch(offer::has))
                .reduce((one, other) -> other.isNewerThan(one) ? other : one);
    }

    /** Returns the roster to go by. A machine that was the only voter keeps a quorum of its own after another one has refounded. */
    Roster choose(Roster own, boolean hasQuorum) {
        return newest(own)
                .filter(offer -> !hasQuorum
                        || offer.record().getEnsemble() > own.record().getEnsemble())
                .orElse(own);
    }

    /** Whether any of these members is one that no offer lists as removed. */
    boolean believes(Set<Integer> numbers) {
        return numbers.stream().anyMatch(this::isTrusted);
    }

    private boolean isTrusted(int number) {
        return rosters.values().stream()
                .flatMap(offer -> offer.record().getRemovedList().stream())
                .noneMatch(gone -> gone.getNumber() == number);
    }
}
