package org.morphogen.party.member;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.protocol.v1.Member;

/**
 * What the folder of a member's ZooKeeper server holds, and how that server is therefore to start. Pure.
 *
 * @param version of the newest layout that it has accepted; 0 if there is none
 * @param layout that layout, if it can be read
 * @param epochs those of its two epochs that can be read
 */
record EnsembleFacts(long version, Optional<EnsembleLayout> layout, List<Long> epochs) {

    /** Each founding starts a new range of ZooKeeper's epochs, so that its layout and records outrank all earlier ones. */
    static final int EPOCH_BITS = 12;

    /** An ensemble's number ends in that of its founder, so that one of two concurrent foundings outranks the other. */
    private static final int FOUNDERS = 256;

    /** Returns the number of the ensemble that this machine would found. */
    int nextEnsemble(Member self, int lastEnsemble) {
        long lastEpoch = epochs.stream().reduce(0L, Math::max);
        return (Math.max(lastEnsemble, (int) (lastEpoch >> EPOCH_BITS)) / FOUNDERS + 1) * FOUNDERS + self.getNumber();
    }

    /** Whether a crash has interrupted this machine's founding, or it is the only voter and has lost its files. */
    boolean needsFounding(Roster roster, Member self) {
        if (isOutdated(roster)) {
            return roster.record().getEnsemble() % FOUNDERS == self.getNumber();
        }
        boolean isWhole = layout.isPresent() && epochs.size() == 2;
        // A machine that is leaving may still vote, so the roster then does not tell the layout.
        boolean isKnown = layout.isPresent() || roster.members().stream().noneMatch(Roster::isLeaving);
        return !isWhole
                && isKnown
                && layout.orElse(EnsembleLayout.wantedBy(roster)).voters().equals(Set.of(self.getNumber()));
    }

    /**
     * Returns the layout to start with in the place of the folder's. A server must keep the last one that it has accepted, or it
     * might form a second quorum. One that is not in the ensemble starts as an observer, which cannot, and learns the layout.
     */
    Optional<EnsembleLayout> guess(Roster roster, Member self) {
        if (!isOutdated(roster) && layout.isPresent() && layout.get().servers().containsKey(self.getNumber())) {
            return Optional.empty();
        }
        List<Member> others = roster.members().stream()
                .filter(machine -> machine.getNumber() != self.getNumber())
                .toList();
        return Optional.of(EnsembleLayout.of(roster.members(), others));
    }

    private boolean isOutdated(Roster roster) {
        return version > 0
                && version >>> (Integer.SIZE + EPOCH_BITS) < roster.record().getEnsemble();
    }
}
