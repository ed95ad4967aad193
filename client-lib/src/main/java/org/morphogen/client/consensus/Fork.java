package org.morphogen.client.consensus;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The forks that the light client follows, with the generalized indices of the fields that it proves. */
enum Fork {
    CAPELLA(105, 54, 55, 412),
    DENEB(105, 54, 55, 812),
    ELECTRA(169, 86, 87, 812),
    FULU(169, 86, 87, 812),
    GLOAS(735, 2945, 2946, 2856);

    /** Their light-client headers prove no execution block. */
    private static final Set<String> EARLIER = Set.of("GENESIS", "PHASE0", "ALTAIR", "BELLATRIX");

    final int finalizedRootIndex;
    final int currentCommitteeIndex;
    final int nextCommitteeIndex;
    /** This one is in the block's body; the others are in the state. */
    final int executionHashIndex;

    Fork(int finalizedRootIndex, int currentCommitteeIndex, int nextCommitteeIndex, int executionHashIndex) {
        this.finalizedRootIndex = finalizedRootIndex;
        this.currentCommitteeIndex = currentCommitteeIndex;
        this.nextCommitteeIndex = nextCommitteeIndex;
        this.executionHashIndex = executionHashIndex;
    }

    static boolean isUnknown(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        return !EARLIER.contains(upper)
                && Stream.of(values()).noneMatch(fork -> fork.name().equals(upper));
    }

    boolean isBefore(Fork other) {
        return compareTo(other) < 0;
    }

    String title() {
        return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }

    String epochKey() {
        return name() + BeaconConfig.EPOCH_SUFFIX;
    }

    String versionKey() {
        return name() + "_FORK_VERSION";
    }
}
