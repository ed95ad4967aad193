package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.morphogen.snapshot.ChunkId;

/**
 * How chunks will move until a party is at rest, if nothing else happens.
 *
 * @param steps one assignment after another
 * @param problem what cannot be reached, and why; empty if all can
 */
public record Forecast(List<Step> steps, String problem) {
    /** Nothing is served, or nothing moves. */
    public static final Forecast NOTHING = new Forecast(List.of(), "");

    /** More steps than any party needs; a plan that does not end is cut off there. */
    private static final int MAX_STEPS = 1000;

    public Forecast {
        steps = List.copyOf(steps);
    }

    /**
     * One assignment on the way.
     *
     * @param copies the chunks that each node copies from others, by its id
     * @param releasing ids of the nodes that give something up, because others have it
     * @param fewestReplicas ready replicas of the shard that has the fewest, while this step lasts
     */
    public record Step(Map<String, List<SizedChunk>> copies, Set<String> releasing, int fewestReplicas) {}

    /** Goes through all steps as if each node that is not lost had at once what it is told to hold. */
    public static Forecast of(RebalancePlanner next, AssignmentRecord present) {
        Map<String, Set<ChunkId>> loaded = new HashMap<>();
        present.replicas()
                .map(ReplicaRecord::nodeId)
                .filter(next::isThere)
                .forEach(node -> loaded.put(node, new HashSet<>(present.chunksOf(node))));
        BiPredicate<String, ShardRecord> ready =
                (node, shard) -> loaded.getOrDefault(node, Set.of()).containsAll(shard.chunks());
        List<Step> steps = new ArrayList<>();
        AssignmentRecord at = present.withoutFormer();
        for (Optional<AssignmentRecord> then = next.after(at, ready, true);
                then.isPresent() && steps.size() < MAX_STEPS;
                then = next.after(at, ready, true)) {
            Step step = step(next, at, then.get(), ready);
            step.copies()
                    .forEach((node, chunks) -> chunks.forEach(chunk ->
                            loaded.computeIfAbsent(node, _ -> new HashSet<>()).add(chunk.id())));
            at = then.get().withoutFormer();
            steps.add(step);
        }
        return new Forecast(steps, lost(next, present) + problem(next, at));
    }

    private static Step step(
            RebalancePlanner next, AssignmentRecord from, AssignmentRecord to, BiPredicate<String, ShardRecord> ready) {
        Map<String, List<SizedChunk>> copies = new TreeMap<>();
        Set<String> releasing = new TreeSet<>();
        Set<String> nodes = to.holders().map(ReplicaRecord::nodeId).collect(Collectors.toSet());
        for (String node : nodes) {
            Set<ChunkId> before = Set.copyOf(from.chunksOf(node));
            Set<ChunkId> after = Set.copyOf(to.withoutFormer().chunksOf(node));
            List<SizedChunk> added = next.chunks().stream()
                    .filter(chunk -> after.contains(chunk.id()) && !before.contains(chunk.id()))
                    .toList();
            if (!added.isEmpty()) {
                copies.put(node, added);
            }
            if (!after.containsAll(before)) {
                releasing.add(node);
            }
        }
        return new Step(copies, releasing, fewest(to, ready));
    }

    private static int fewest(AssignmentRecord assignment, BiPredicate<String, ShardRecord> ready) {
        return (int) assignment.shards().stream()
                .mapToLong(shard -> shard.replicas().stream()
                        .filter(replica -> ready.test(replica.nodeId(), shard))
                        .count())
                .min()
                .orElse(0);
    }

    /** Tells of chunks that no node has any more. */
    private static String lost(RebalancePlanner next, AssignmentRecord present) {
        long lost = present.shards().stream()
                .filter(shard ->
                        shard.replicas().stream().map(ReplicaRecord::nodeId).noneMatch(next::isThere))
                .mapToLong(shard -> shard.chunks().size())
                .sum();
        return lost == 0 ? "" : "The rows of %d chunks would be lost, since no other node has them. ".formatted(lost);
    }

    private static String problem(RebalancePlanner next, AssignmentRecord rest) {
        long lacking = rest.shards().stream()
                .filter(shard -> shard.replicas().stream()
                                .filter(replica -> next.isInUse(replica.nodeId()))
                                .count()
                        < next.replicas())
                .mapToLong(shard -> shard.chunks().size())
                .sum();
        return lacking == 0
                ? ""
                : ("%d chunks cannot have %d replicas on the remaining nodes: there are too few, or they have no room."
                                + " Start another node.")
                        .formatted(lacking, next.replicas());
    }
}
