package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves a served generation towards the layout that a publication on the same nodes would choose. Equal nodes take those
 * roles in it for which they copy the least. Each copy makes that choice cheaper still, so the steps need no record of it.
 */
final class EvenLoad {
    private final AssignmentDraft draft;
    private final Map<String, NodeCapacity> nodes = new TreeMap<>();

    /** The nodes that are to answer for some chunks of a shard, and those that they replace. */
    private record Change(List<String> replicas, List<String> former) {}

    /** All replicas in the draft must be ready. */
    EvenLoad(AssignmentDraft draft) {
        this.draft = draft;
        draft.inUse().filter(node -> node.limitBytes() > 0).forEach(node -> nodes.put(node.nodeId(), node.capacity()));
    }

    /** Makes the draft fairer; returns whether it could. */
    boolean improve(List<SizedChunk> chunks) {
        // A holder that gets nothing more at the moment must not lose what it has for that.
        if (!draft.shards().stream().allMatch(shard -> nodes.keySet().containsAll(shard.replicas()))) {
            return false;
        }
        return Placement.layout(nodes.values(), chunks, draft.replicas())
                .filter(target -> target.improves(present()))
                .map(target -> moveTowards(holders(target)))
                .orElseGet(this::useIdleNode);
    }

    private Layout present() {
        SequencedMap<NodeGroup, List<SizedChunk>> groups = new LinkedHashMap<>();
        for (DraftShard shard : draft.shards()) {
            NodeGroup group = new NodeGroup(shard.replicas().stream()
                    .limit(draft.replicas())
                    .map(nodes::get)
                    .toList());
            groups.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(shard.chunks());
        }
        return new Layout(groups);
    }

    /** Returns the ids of the nodes that are to hold each chunk. */
    private Map<SizedChunk, List<String>> holders(Layout target) {
        List<NodeCapacity> all = List.copyOf(nodes.values());
        Map<NodeCapacity, List<SizedChunk>> roles = target.byNode();
        int[] takers = Matching.cheapest(
                all.stream().map(node -> copiedBytes(node, all, roles)).toArray(long[][]::new));
        Map<SizedChunk, List<String>> holders = new HashMap<>();
        target.groups().forEach((group, chunks) -> {
            List<String> ids = group.nodes().stream()
                    .map(role -> all.get(takers[all.indexOf(role)]).nodeId())
                    .toList();
            chunks.forEach(chunk -> holders.put(chunk, ids));
        });
        return holders;
    }

    /** Returns what a node would have to copy in the role of each node. */
    private long[] copiedBytes(NodeCapacity node, List<NodeCapacity> all, Map<NodeCapacity, List<SizedChunk>> roles) {
        Set<SizedChunk> held = draft.held(draft.node(node.nodeId()))
                .flatMap(shard -> shard.chunks().stream())
                .collect(Collectors.toSet());
        boolean zonesMatter = draft.replicas() > 1;
        return all.stream()
                .mapToLong(role -> {
                    List<SizedChunk> chunks = roles.getOrDefault(role, List.of());
                    boolean isEqual = node.limitBytes() == role.limitBytes()
                            && (!zonesMatter || node.zone().equals(role.zone()));
                    return isEqual && SizedChunk.total(chunks) <= node.freeBytes()
                            ? chunks.stream()
                                    .filter(chunk -> !held.contains(chunk))
                                    .mapToLong(SizedChunk::bytes)
                                    .sum()
                            : Matching.FORBIDDEN;
                })
                .toArray();
    }

    private boolean moveTowards(Map<SizedChunk, List<String>> holders) {
        Map<String, Long> free = new HashMap<>();
        nodes.keySet().forEach(node -> free.put(node, draft.free(draft.node(node))));
        boolean changed = false;
        for (DraftShard shard : draft.shards()) {
            Map<Change, List<SizedChunk>> changes = new LinkedHashMap<>();
            for (SizedChunk chunk : shard.chunks()) {
                Change change = change(shard.replicas(), Objects.requireNonNull(holders.get(chunk)), chunk, free);
                changes.computeIfAbsent(change, _ -> new ArrayList<>()).add(chunk);
            }
            if (!changes.keySet().equals(Set.of(new Change(shard.replicas(), List.of())))) {
                changed = true;
                draft.replace(
                        shard,
                        changes.entrySet().stream()
                                .map(part -> shard.part(
                                        part.getValue(),
                                        part.getKey().replicas(),
                                        part.getKey().former()))
                                .toList());
            }
        }
        return changed;
    }

    /** Adds the wanted nodes that have room. The others come last, and so are the surplus once those are ready. */
    private Change change(List<String> present, List<String> wanted, SizedChunk chunk, Map<String, Long> free) {
        List<String> others =
                present.stream().filter(node -> !wanted.contains(node)).toList();
        if (present.containsAll(wanted)) {
            return new Change(wanted, others);
        }
        List<String> added = wanted.stream()
                .filter(node -> !present.contains(node) && free.getOrDefault(node, 0L) >= chunk.bytes())
                .toList();
        if (added.isEmpty()) {
            return new Change(present, List.of());
        }
        added.forEach(node -> free.merge(node, -chunk.bytes(), Long::sum));
        List<String> holding = wanted.stream()
                .filter(node -> present.contains(node) || added.contains(node))
                .toList();
        Comparator<String> apartFirst = Comparator.comparing(
                other -> holding.stream().map(draft::node).anyMatch(draft.node(other)::sharesZone));
        return new Change(
                Stream.concat(holding.stream(), others.stream().sorted(apartFirst))
                        .toList(),
                List.of());
    }

    /** Makes a node that holds nothing a further replica of some shard, preferably of one with few. */
    private boolean useIdleNode() {
        for (PlannedNode node : draft.inUse().filter(draft::isIdle).toList()) {
            Optional<DraftShard> shard = draft.shards().stream()
                    .filter(candidate -> candidate.bytes() <= draft.free(node))
                    .min(Comparator.<DraftShard>comparingInt(
                                    candidate -> candidate.replicas().size())
                            .thenComparingLong(candidate -> draft.inZone(node, candidate)));
            if (shard.isPresent()) {
                shard.get().add(node.nodeId());
                return true;
            }
        }
        return false;
    }
}
