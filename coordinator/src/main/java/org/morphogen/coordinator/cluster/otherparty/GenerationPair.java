package org.morphogen.coordinator.cluster.otherparty;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;

/** A generation of each party, both of the same snapshot. */
public record GenerationPair(ServedGeneration own, ServedGeneration theirs) {
    /** Of a party's view, clients consider the served generation and four earlier ones. */
    private static final int MAX_GENERATIONS = 5;

    /** Returns the generations that clients query, given the views of the other party's coordinators, the newest first. */
    public static Optional<GenerationPair> used(ClusterView own, List<ClusterView> theirs) {
        return theirs.stream()
                .flatMap(other -> all(own, other))
                .filter(pair -> pair.newestCommon().isPresent())
                .findFirst();
    }

    /** Returns all pairs, the newest first. */
    public static Stream<GenerationPair> all(ClusterView ownView, ClusterView otherView) {
        List<ServedGeneration> own = answered(ownView);
        List<ServedGeneration> theirs = answered(otherView);
        return own.stream()
                .flatMap(mine -> theirs.stream().map(one -> new GenerationPair(mine, one)))
                .filter(pair ->
                        pair.own().getSnapshotDigest().equals(pair.theirs().getSnapshotDigest()))
                .sorted(Comparator.comparingInt(pair -> own.indexOf(pair.own()) + theirs.indexOf(pair.theirs())));
    }

    private static List<ServedGeneration> answered(ClusterView view) {
        return Stream.concat(
                        Stream.of(view.getServing()).filter(_ -> view.hasServing()), view.getEarlierList().stream())
                .filter(generation -> generation.getWindowCount() > 0)
                .limit(MAX_GENERATIONS)
                .toList();
    }

    /** Returns the newest epoch that both list. */
    public Optional<EpochBinding> newestCommon() {
        Set<EpochBinding> listed = Set.copyOf(theirs.getWindowList());
        return own.getWindowList().reversed().stream().filter(listed::contains).findFirst();
    }
}
