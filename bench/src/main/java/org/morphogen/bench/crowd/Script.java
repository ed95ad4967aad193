package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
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

    /** What it sends in one go. */
    record Action(List<Sent<PlainRequest>> plainReads, List<Wave> waves) {}

    record Wave(List<RoundTrip> roundTrips) {
        Stream<Sent<QueryRequest>> queries() {
            return roundTrips.stream().flatMap(trip -> trip.queries().stream());
        }

        boolean reads(String table) {
            return queries().anyMatch(query -> query.request().getTable().equals(table));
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

    List<Wave> waves() {
        return actions.stream().flatMap(action -> action.waves().stream()).toList();
    }

    /** Returns the rest of the half hour from a wave on, counted from 0. Plain reads go with their action's first wave. */
    List<Action> from(int wave) {
        List<Action> rest = new ArrayList<>();
        int toSkip = wave;
        for (Action action : actions) {
            List<Wave> waves = action.waves();
            if (toSkip <= 0) {
                rest.add(action);
            } else if (toSkip < waves.size()) {
                rest.add(new Action(List.of(), waves.subList(toSkip, waves.size())));
            }
            toSkip -= waves.size();
        }
        return rest;
    }

    List<Sent<QueryRequest>> queries() {
        return waves().stream().flatMap(Wave::queries).toList();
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
