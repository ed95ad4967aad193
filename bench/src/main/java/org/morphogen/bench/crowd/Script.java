package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.List;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryRequest;

/** What a wallet sends to one party's nodes in half an hour, keys included. */
record Script(List<Action> actions) {
    static final Duration LENGTH = Duration.ofMinutes(30);

    /** What it sends in one go, at a time of the half hour. */
    record Action(Duration at, List<Sent<PlainRequest>> plainReads, List<Wave> waves) {}

    record Wave(List<RoundTrip> roundTrips) {
        /** Returns a text that is equal for waves of the same sizes. */
        String shape() {
            return roundTrips.stream()
                    .flatMap(trip -> trip.queries().stream())
                    .map(query -> query.node() + " " + query.request().getTable() + " "
                            + query.request().getWays(0).getKeysCount())
                    .sorted()
                    .toList()
                    .toString();
        }
    }

    /** Queries that leave together, a pause after the last answer. */
    record RoundTrip(Duration pause, List<Sent<QueryRequest>> queries) {}

    record Sent<T>(int node, T request) {}
}
