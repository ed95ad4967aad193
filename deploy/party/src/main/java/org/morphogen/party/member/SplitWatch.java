package org.morphogen.party.member;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Reports members that do not form one party, although they run and reach each other. Thread-safe. */
final class SplitWatch {

    /** The last greeting of a machine that has stopped counts for ten seconds. */
    private static final Duration SETTLING = Duration.ofSeconds(12);

    private final MonotonicClock clock;
    private OptionalLong sinceNanos = OptionalLong.empty();

    SplitWatch(MonotonicClock clock) {
        this.clock = clock;
    }

    /** @param refuses whether a member runs, but does not know this machine */
    synchronized List<Problem> problems(Observation party, Member self, Predicate<Member> refuses) {
        Optional<Problem> found = twoLeaders(party).or(() -> stranger(party, self, refuses));
        sinceNanos = found.isEmpty() ? OptionalLong.empty() : OptionalLong.of(sinceNanos.orElse(clock.nanos()));
        return found.filter(_ -> clock.nanos() - sinceNanos.orElseThrow() >= SETTLING.toNanos()).stream()
                .toList();
    }

    private static Optional<Problem> twoLeaders(Observation party) {
        Map<List<Long>, String> sides = new LinkedHashMap<>();
        for (Member machine : party.roster().members()) {
            party.greeting(machine)
                    .filter(greeting -> greeting.getHasQuorum() && greeting.hasZookeeper())
                    .map(Greeting::getZookeeper)
                    .ifPresent(server -> sides.merge(
                            List.of(server.getEpoch(), server.getLayoutVersion()),
                            machine.getName(),
                            (names, name) -> names + " and " + name));
        }
        return Optional.of(sides.values())
                .filter(all -> all.size() > 1)
                .map(
                        all -> problem(
                                "",
                                "The members follow different ZooKeeper leaders: " + String.join(", against ", all)
                                        + ".",
                                "The side with the older records gives way by itself. If this lasts for minutes, check the links between them."));
    }

    private static Optional<Problem> stranger(Observation party, Member self, Predicate<Member> refuses) {
        return party.roster().members().stream()
                .filter(refuses)
                .map(Member::getName)
                .findFirst()
                .map(name -> problem(
                        name,
                        name
                                + " runs, but does not know this machine, so its folder is older than this machine's enrolment.",
                        "The members bring it up to date by themselves. If this lasts for minutes, "
                                + remedy(party, self, name)));
    }

    /** The member that has admitted this machine may have been removed before it told the others. */
    private static String remedy(Observation party, Member self, String stranger) {
        boolean isNew = party.greetings().size() == 1
                && party.roster()
                        .withCa(self.getCa())
                        .filter(entry -> entry.getState() == Member.State.ENROLLED)
                        .isPresent();
        return isNew
                ? "enrol this machine again with an empty folder."
                : ("remove %1$s, and enrol it again with an empty folder. But if %1$s serves the party, and has not been restored"
                                + " from a copy since this machine's enrolment, enrol this machine again with an empty folder instead.")
                        .formatted(stranger);
    }

    private static Problem problem(String subject, String description, String advice) {
        return Problem.newBuilder()
                .setKind(Problem.Kind.ENSEMBLE_SPLIT)
                .setSubject(subject)
                .setDescription(description)
                .setAdvice(advice)
                .build();
    }
}
