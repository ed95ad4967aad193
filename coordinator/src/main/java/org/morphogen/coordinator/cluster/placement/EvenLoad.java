package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Moves chunks to balance the nodes, one improvement at a time. Moves little: chunks that stay where they are cost
 * nothing.
 */
final class EvenLoad {
    /** The fullest node may hold this much more than the emptiest. */
    private static final double UNEVEN = 1.2;

    private final AssignmentDraft draft;

    EvenLoad(AssignmentDraft draft) {
        this.draft = draft;
    }

    /** Makes the draft fairer; returns whether it could. */
    boolean improve() {
        return addGroup() || useIdleNode() || relieveFullest();
    }

    /**
     * Forms a shard on nodes that nobody needs where they are, as many as a chunk has replicas. It gets an equal part of each
     * other shard.
     */
    private boolean addGroup() {
        List<PlannedNode> members = members();
        if (members.size() < draft.replicas()) {
            return false;
        }
        long room = members.stream().mapToLong(PlannedNode::roomBytes).min().orElse(0);
        Map<DraftShard, Integer> parts =
                parts((double) draft.replicas() / draft.inUse().count(), room);
        List<PlannedNode> busy =
                members.stream().filter(node -> !draft.isIdle(node)).toList();
        if (!parts.isEmpty() && !busy.isEmpty()) {
            // Their memory is needed, so they let go of what they have before the group is formed.
            busy.forEach(node -> draft.held(node).toList().getFirst().release(node.nodeId()));
            return true;
        }
        parts.forEach((shard, count) -> {
            DraftShard part = shard.splitOff(count);
            members.forEach(node -> part.add(node.nodeId()));
            draft.add(part);
        });
        return !parts.isEmpty();
    }

    /**
     * Returns how many chunks to take from each shard for a new one, so that this gets about a share of all work; none if chunks are
     * too large for that, or the room too small.
     */
    private Map<DraftShard, Integer> parts(double share, long room) {
        Map<DraftShard, Integer> parts = new LinkedHashMap<>();
        long taken = 0;
        long left = room;
        double wanted = 0;
        for (DraftShard shard : draft.shards()) {
            wanted += share * shard.work();
            int count = Math.min(
                    lastChunks(shard, SizedChunk::work, (long) wanted - taken),
                    lastChunks(shard, SizedChunk::bytes, left));
            if (count > 0) {
                parts.put(shard, count);
                taken += shard.workOfLast(count);
                left -= shard.bytesOfLast(count);
            }
        }
        return taken < wanted / 2 ? Map.of() : parts;
    }

    /** Returns nodes for one more group, in different zones if there are such. */
    private List<PlannedNode> members() {
        List<PlannedNode> free =
                new ArrayList<>(draft.inUse().filter(draft::isIdle).toList());
        draft.shards().forEach(shard -> free.addAll(spare(shard)));
        free.sort(Comparator.<PlannedNode, Boolean>comparing(node -> !draft.isIdle(node))
                .thenComparing(Comparator.comparingLong(draft::free).reversed())
                .thenComparing(PlannedNode::nodeId));
        List<PlannedNode> members = new ArrayList<>();
        while (members.size() < draft.replicas() && !free.isEmpty()) {
            Predicate<PlannedNode> apart = node -> members.stream().noneMatch(node::sharesZone);
            PlannedNode next = free.stream().filter(apart).findFirst().orElse(free.getFirst());
            free.remove(next);
            members.add(next);
        }
        return members;
    }

    /** Returns those replicas of a shard that it can do without at the same time, and that hold nothing else. */
    private List<PlannedNode> spare(DraftShard shard) {
        List<PlannedNode> staying = draft.staying(shard);
        return staying.stream()
                .filter(node -> node.isInUse() && !draft.isShared(node))
                .limit(Math.max(0, staying.size() - draft.replicas()))
                .toList();
    }

    /** Returns how many of a shard's last chunks stay within an amount of some measure; at least one chunk stays. */
    private static int lastChunks(DraftShard shard, ToLongFunction<SizedChunk> measure, long amount) {
        List<SizedChunk> chunks = shard.chunks().reversed();
        long left = amount;
        int count = 0;
        while (count < chunks.size() - 1 && measure.applyAsLong(chunks.get(count)) <= left) {
            left -= measure.applyAsLong(chunks.get(count));
            count++;
        }
        return count;
    }

    /** Makes a node that holds nothing a further replica of some shard, preferably one whose nodes hold the most. */
    private boolean useIdleNode() {
        for (PlannedNode node : draft.inUse().filter(draft::isIdle).toList()) {
            Optional<DraftShard> shard = draft.shards().stream()
                    .filter(candidate -> candidate.bytes() <= draft.free(node))
                    .min(Comparator.<DraftShard>comparingInt(
                                    candidate -> candidate.replicas().size())
                            .thenComparingLong(candidate -> draft.inZone(node, candidate))
                            .thenComparingLong(candidate -> -heaviest(candidate)));
            if (shard.isPresent()) {
                shard.get().add(node.nodeId());
                return true;
            }
        }
        return false;
    }

    private long heaviest(DraftShard shard) {
        return draft.staying(shard).stream()
                .filter(draft::isShared)
                .mapToLong(draft::load)
                .max()
                .orElse(0);
    }

    /** Brings chunks from the fullest of the nodes with several shards to the emptiest node. */
    private boolean relieveFullest() {
        Comparator<PlannedNode> byLoad = Comparator.comparingLong(draft::load).thenComparing(PlannedNode::nodeId);
        Optional<PlannedNode> fullest = draft.inUse().filter(draft::isShared).max(byLoad);
        Optional<PlannedNode> emptiest = draft.inUse().min(byLoad);
        return fullest.isPresent()
                && draft.load(fullest.get()) > UNEVEN * draft.load(emptiest.orElseThrow())
                && move(fullest.get(), emptiest.get());
    }

    private boolean move(PlannedNode from, PlannedNode to) {
        long half = Math.min((draft.load(from) - draft.load(to)) / 2, draft.free(to));
        for (DraftShard shard : draft.held(from).toList()) {
            int count = shard.isHeldBy(to.nodeId()) || draft.inZone(to, shard) > 0
                    ? 0
                    : lastChunks(shard, SizedChunk::bytes, half);
            if (count > 0) {
                DraftShard part = shard.splitOff(count);
                part.add(to.nodeId());
                draft.add(part);
                return true;
            }
        }
        return false;
    }
}
