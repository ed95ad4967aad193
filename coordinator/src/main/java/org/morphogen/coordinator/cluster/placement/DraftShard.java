package org.morphogen.coordinator.cluster.placement;

import java.util.ArrayList;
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

    DraftShard(List<SizedChunk> chunks, Set<String> replicas, Set<String> ready) {
        this.chunks = new ArrayList<>(chunks);
        this.bytes = bytes(chunks);
        this.replicas = new LinkedHashSet<>(replicas);
        this.ready = new LinkedHashSet<>(ready);
    }

    List<SizedChunk> chunks() {
        return List.copyOf(chunks);
    }

    long bytes() {
        return bytes;
    }

    long work() {
        return workOfLast(chunks.size());
    }

    long workOfLast(int count) {
        return last(count).stream().mapToLong(SizedChunk::work).sum();
    }

    long bytesOfLast(int count) {
        return bytes(last(count));
    }

    private List<SizedChunk> last(int count) {
        return chunks.subList(chunks.size() - count, chunks.size());
    }

    private static long bytes(List<SizedChunk> chunks) {
        return chunks.stream().mapToLong(SizedChunk::bytes).sum();
    }

    Set<String> replicas() {
        return Set.copyOf(replicas);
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
        List<SizedChunk> last = last(count);
        DraftShard split = new DraftShard(last, replicas, ready);
        last.clear();
        bytes -= split.bytes;
        return split;
    }

    /** Takes over the chunks of another shard on the same nodes. */
    void addAll(DraftShard same) {
        chunks.addAll(same.chunks);
        bytes += same.bytes;
    }
}
