package org.morphogen.party.machines;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Turns a machine's absence into one reason, so that it causes one notification. For one thread. */
final class Absences {

    /** A machine that is back loads its rows for up to 24 minutes at mainnet's size. */
    private static final Duration MAX_RETURN = Duration.ofMinutes(30);

    /** These come and go one by one while a machine fails and returns. */
    private static final Set<String> CONSEQUENCES = Stream.of(
                    Problem.Kind.REPLICAS_MISSING,
                    Problem.Kind.NODE_MISSING,
                    Problem.Kind.NODE_UNREACHABLE,
                    Problem.Kind.COORDINATOR_UNREACHABLE,
                    Problem.Kind.CLIENT_PORT_UNREACHABLE,
                    Problem.Kind.LINK_CUT)
            .map(Enum::name)
            .collect(Collectors.toUnmodifiableSet());

    private final MonotonicClock clock;

    /** When a machine was last away, until the party has got over that. A start ends this machine's own absence. */
    private OptionalLong awayNanos;

    /** @param hasOthers whether the party has had other machines, to which this one has been away */
    Absences(MonotonicClock clock, boolean hasOthers) {
        this.clock = clock;
        this.awayNanos = hasOthers ? OptionalLong.of(clock.nanos()) : OptionalLong.empty();
    }

    /** Returns the party's health, of which the coordinator may know less than this list. */
    PartyHealth apply(PartyHealth health, MachineList machines) {
        List<MachineInfo> away = machines.getMachinesList().stream()
                .filter(machine -> machines.getNodeIdsList().contains(machine.getNodeId()))
                .filter(machine -> machine.getState() == MachineInfo.State.AWAY)
                .toList();
        if (!away.isEmpty()) {
            awayNanos = OptionalLong.of(clock.nanos());
        } else if (!health.isDown() && Collections.disjoint(health.reasons(), CONSEQUENCES)) {
            awayNanos = OptionalLong.empty();
        }
        boolean isReturning = awayNanos.isPresent() && clock.nanos() - awayNanos.getAsLong() < MAX_RETURN.toNanos();
        PartyHealth known = isReturning && !health.isDown() ? health.without(CONSEQUENCES) : health;
        for (MachineInfo machine : away) {
            known = known.withAway(machine);
        }
        return known;
    }
}
