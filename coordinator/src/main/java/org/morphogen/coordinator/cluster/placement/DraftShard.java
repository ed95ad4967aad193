package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A shard of an {@link AssignmentDraft}, which can still be changed. */
final class DraftShard {
    private final List<SizedChunk> chunks;
    private long bytes;
    /** Ids of the nodes that are to answer for the shard. */
    private final Set<String> replicas;

    /** Those of them that have the chunks already. */
    private final Set<String> ready;

    /** Ids of nodes that have just been replaced. */
    private final Set<String> former = new LinkedHashSet<>();

    DraftShard(List<SizedChunk> chunks, Collection<String> replicas, Set<String> ready) {
        this.chunks = new ArrayList<>(chunks);
        this.bytes = SizedChunk.total(chunks);
        this.replicas = new LinkedHashSet<>(replicas);
        this.ready = new LinkedHashSet<>(ready);
    }

    List<SizedChunk> chunks() {
        return List.copyOf(chunks);
    }

    long bytes() {
        return bytes;
    }

    /** Returns the replicas by their place. */
    List<String> replicas() {
        return List.copyOf(replicas);
    }

    boolean isReady(String node) {
        return ready.contains(node);
    }

    Set<String> former() {
        return Set.copyOf(former);
    }

    boolean isHeldBy(String node) {
        return replicas.contains(node) || former.contains(node);
    }

    void add(String node) {
        replicas.add(node);
    }

    /** Retires a replica that clients may still query. */
    void release(String node) {
        forget(node);
        former.add(node);
    }

    /** Removes a node that nobody can ask any more. */
    void forget(String node) {
        replicas.remove(node);
        ready.remove(node);
    }

    /** Takes the last chunks away, and returns them as a shard of their own on the same nodes. */
    DraftShard splitOff(int count) {
        List<SizedChunk> last = chunks.subList(chunks.size() - count, chunks.size());
        DraftShard split = new DraftShard(last, replicas, ready);
        last.clear();
        bytes -= split.bytes;
        return split;
    }

    /** Returns some of the chunks as a shard of their own, with other replicas. */
    DraftShard part(List<SizedChunk> some, List<String> itsReplicas, List<String> replaced) {
        DraftShard part = new DraftShard(some, itsReplicas, ready);
        replaced.forEach(part::release);
        return part;
    }

    /** Takes over the chunks of another shard on the same nodes. */
    void addAll(DraftShard same) {
        chunks.addAll(same.chunks);
        bytes += same.bytes;
    }
}
