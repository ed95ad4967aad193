package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.round.RoundId;

/** What a party does for those who take part in rounds. All calls can be repeated. */
interface RoundParty {
    /** Returns 0 or 1. */
    int number();

    /** Starts a round, or returns what stands under its name. */
    Round start(String name, RoundId id, RoundPlanMessage plan);

    /** Puts a publication into a round unless its publisher has one there; returns the round as it is then. */
    Round publish(RoundId id, RoundUpload publication);

    /** Goes on without publishers who are missing; without names, all of them. */
    Round finish(RoundId id, List<String> without);

    /** Ends a round. */
    void delete(RoundId id);

    /** Returns the records of a publication that the party has; fails with PARTY_MISBEHAVES beyond maxBytes. */
    ByteString publication(RoundId id, ByteString sha256, long maxBytes);

    List<Round> all();

    /** Returns a round as it is now; empty if the party does not have it. */
    Optional<Round> find(RoundId id);

    /** Returns the round with this name; empty if there is none. */
    Optional<Round> named(String name);

    /**
     * Waits until a round is as wanted, and returns it; fails with DEADLINE_PASSED if it is not within this time, and with
     * ROUND_UNKNOWN if it is gone.
     */
    Round await(RoundId id, Predicate<Round> wanted, Duration time);
}
