package org.morphogen.party.member;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.ZooKeeperState;

/**
 * How a member's ZooKeeper server compares with those of the others at one moment. Pure.
 *
 * @param hasQuorum whether it has a quorum, other than in isolation
 * @param others by number, the greetings of the other members that are not away
 */
record EnsembleSurvey(Roster roster, Member self, EnsembleFacts own, boolean hasQuorum, Map<Integer, Greeting> others) {

    private static final Comparator<ZooKeeperState> BY_LAYOUT =
            Comparator.comparingLong(ZooKeeperState::getLayoutVersion).thenComparingLong(ZooKeeperState::getEpoch);

    boolean isAlone() {
        return roster.members().size() == 1;
    }

    boolean isCurrent() {
        return own.isCurrent(roster, self);
    }

    /** Whether its server could form a quorum by itself, now or once it learns the layout that the roster wants. */
    boolean mayVoteAlone() {
        return own.isOnlyVoter(self) || numbers(roster.voters()).equals(Set.of(self.getNumber()));
    }

    /** Whether another server has got further, so that this folder is not the party's latest state. */
    boolean isOvertaken() {
        return othersHaveQuorum() || states().anyMatch(other -> other.getZxid() > own.claim()) || hearsOfNewerLayout();
    }

    boolean hearsOfNewerLayout() {
        return states().anyMatch(other -> other.getLayoutVersion() > own.version());
    }

    boolean othersHaveQuorum() {
        return quorums().findAny().isPresent();
    }

    /** A member of the last release says only whether it has a quorum. */
    private Stream<Greeting> quorums() {
        return others.values().stream()
                .filter(Greeting::getHasQuorum)
                .filter(other -> !other.hasZookeeper()
                        || other.getZookeeper().getEnsemble() >= roster.record().getEnsemble());
    }

    /** Returns the server in a quorum with the newest layout, or else the latest epoch. */
    Optional<ZooKeeperState> bestQuorum() {
        return quorums()
                .filter(Greeting::hasZookeeper)
                .map(Greeting::getZookeeper)
                .max(BY_LAYOUT);
    }

    boolean isOutranked() {
        return bestQuorum()
                .filter(other -> other.getLayoutVersion() == own.version()
                        ? other.getEpoch() > own.epoch()
                        : other.getLayoutVersion() > own.version())
                .isPresent();
    }

    /** Whether the voters that are present can elect a leader without help. */
    boolean canElect() {
        long present = own.voters().stream()
                .filter(number -> number == self.getNumber()
                        || Optional.ofNullable(others.get(number))
                                .filter(other -> !other.hasZookeeper()
                                        || other.getZookeeper().getVotes())
                                .isPresent())
                .count();
        return isCurrent() && 2 * present > own.voters().size();
    }

    /** Of servers with equal records, the first member's counts as newer. */
    boolean hasNewestRecords() {
        return others.entrySet().stream().allMatch(other -> {
            long zxid = other.getValue().getZookeeper().getZxid();
            return zxid < own.claim() || (zxid == own.claim() && other.getKey() > self.getNumber());
        });
    }

    /**
     * Whether no quorum can run on among the machines that are away. A server without records waits for all of them, so that
     * it outvotes none that has some.
     */
    boolean mayFound() {
        Set<Integer> away = numbers(roster.members().stream()
                .filter(machine -> machine.getState() != Member.State.ENROLLED
                        && machine.getState() != Member.State.SUSPENDED
                        && machine.getNumber() != self.getNumber()
                        && !others.getOrDefault(machine.getNumber(), Greeting.getDefaultInstance())
                                .hasZookeeper())
                .toList());
        return !others.isEmpty()
                && (away.isEmpty()
                        || (away.size() == 1
                                && own.claim() > 0
                                && !away.equals(numbers(roster.voters()))
                                && !(isCurrent()
                                        && away.equals(own.voters())
                                        && numbers(roster.active()).containsAll(away))));
    }

    /** Returns the number of an ensemble that outranks all servers which are present. */
    int nextEnsemble() {
        long lastEpoch = states().map(ZooKeeperState::getEpoch).reduce(own.epoch(), Math::max);
        return EnsembleFacts.nextEnsemble(self, roster.record().getEnsemble(), lastEpoch);
    }

    private Stream<ZooKeeperState> states() {
        return others.values().stream().map(Greeting::getZookeeper);
    }

    private static Set<Integer> numbers(List<Member> machines) {
        return machines.stream().map(Member::getNumber).collect(Collectors.toSet());
    }
}
