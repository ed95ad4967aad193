package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;

/** What a wallet sends to one party's nodes in half an hour, keys included. */
record Script(List<Action> actions) {
    static final Duration LENGTH = Duration.ofMinutes(30);

    /** What it sends in one go, at a time of the half hour. */
    record Action(Duration at, List<Sent<PlainRequest>> plainReads, List<Wave> waves) {}

    record Wave(List<RoundTrip> roundTrips) {
        Stream<Sent<QueryRequest>> queries() {
            return roundTrips.stream().flatMap(trip -> trip.queries().stream());
        }

        long keys() {
            return queries()
                    .flatMap(query -> query.request().getWaysList().stream())
                    .mapToLong(WayKeys::getKeysCount)
                    .sum();
        }

        /** Returns a text that is equal for waves of the same sizes. */
        String shape() {
            return queries()
                    .map(query -> query.node() + " " + query.request().getTable() + " "
                            + query.request().getWays(0).getKeysCount())
                    .sorted()
                    .toList()
                    .toString();
        }
    }

    /** Queries that leave together, a pause after the last answer. */
    record RoundTrip(Duration pause, List<Sent<QueryRequest>> queries) {}

    record Sent<T>(int node, T request) {
        /** Leaves out the request, which has keys. */
        @Override
        public String toString() {
            return "Sent[node " + node + "]";
        }
    }

    List<Sent<QueryRequest>> queries() {
        return actions.stream()
                .flatMap(action -> action.waves().stream())
                .flatMap(Wave::queries)
                .toList();
    }

    /** Returns for each table with how many keys its first row is scanned in all. */
    SortedMap<String, Integer> keysPerRow() {
        SortedMap<String, Integer> keys = new TreeMap<>();
        for (Sent<QueryRequest> query : queries()) {
            WayKeys way = query.request().getWays(0);
            int coded = Math.max(way.getLanes(), way.getFolds());
            if (way.getWay() == 0 && way.getChunks(0).getFirst() == 0) {
                keys.merge(query.request().getTable(), coded > 0 ? coded : way.getKeysCount(), Integer::sum);
            }
        }
        return keys;
    }
}
