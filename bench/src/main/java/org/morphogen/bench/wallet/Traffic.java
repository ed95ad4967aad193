package org.morphogen.bench.wallet;

import java.util.List;
import java.util.stream.Stream;

/**
 * The waves of a journey.
 *
 * @param all until the burst had ended
 * @param awaited those that had ended before the wallet had its answer
 * @param scans of the awaited waves, in the run's own tables
 */
public record Traffic(List<SeenWave> all, List<SeenWave> awaited, double scans) {
    public static final Traffic NONE = new Traffic(List.of(), List.of(), 0);

    public int waves() {
        return awaited.size();
    }

    public int roundTrips() {
        return awaited.stream().mapToInt(SeenWave::roundTrips).sum();
    }

    Traffic plus(Traffic more) {
        return new Traffic(
                Stream.concat(all.stream(), more.all.stream()).toList(),
                Stream.concat(awaited.stream(), more.awaited.stream()).toList(),
                scans + more.scans);
    }
}
