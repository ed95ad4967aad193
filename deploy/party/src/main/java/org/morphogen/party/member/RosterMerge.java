package org.morphogen.party.member;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.Member;

/**
 * Joins two rosters. Enrolments, removals and moves are never undone, whichever roster is newer, so they need no quorum and
 * outlast any old folder. Pure.
 */
final class RosterMerge {

    private RosterMerge() {}

    static Roster of(Roster one, Roster other) {
        return other.isNewerThan(one) ? into(other, one) : into(one, other);
    }

    /** Returns {@code base} with the enrolments, removals and moves that only {@code other} has. */
    static Roster into(Roster base, Roster other) {
        if (base.record().equals(other.record())) {
            return base;
        }
        Roster merged = base;
        for (Member machine : other.members()) {
            merged = merged.lacks(machine) ? withEntry(merged, machine) : merged.withMove(machine);
        }
        for (Member gone : other.record().getRemovedList()) {
            merged = merged.without(gone);
        }
        return other.record().getPublished() && !base.record().getPublished()
                ? merged.edit(next -> next.setPublished(true))
                : merged;
    }

    private static Roster withEntry(Roster roster, Member machine) {
        List<Member> all = Stream.concat(roster.members().stream(), Stream.of(machine))
                .sorted(Comparator.comparingInt(Member::getNumber))
                .toList();
        return roster.edit(next -> next.clearMembers().addAllMembers(all));
    }
}
