package org.morphogen.coordinator.generation.publication;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.morphogen.coordinator.cluster.membership.MissingChunks;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.generation.LeaderTimings;
import org.morphogen.coordinator.generation.nodes.NodeAssignment;
import org.morphogen.coordinator.generation.nodes.PartyObservation;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.settings.ByteSize;

/**
 * Watches how nodes load the chunks of one generation: counts loaded chunks, and decides which nodes are unable to load
 * theirs. A node may be unreachable, report a problem or make no progress for a while; it counts as unable only if that
 * lasts. However long it takes, a node that makes progress is never given up. Not thread-safe.
 */
final class ChunkLoadingWatch {
    private final long generation;
    private final LeaderTimings timings;
    private final BiFunction<String, Long, Optional<String>> refusal;
    private final Map<String, NodeProblem> problems = new HashMap<>();
    private final ProgressTimeout progressTimeout = new ProgressTimeout();

    /** @param refusal returns why a node refused to load a generation; empty if it did not */
    ChunkLoadingWatch(long generation, LeaderTimings timings, BiFunction<String, Long, Optional<String>> refusal) {
        this.generation = generation;
        this.timings = timings;
        this.refusal = refusal;
    }

    /** Returns how many chunks nodes have loaded, and which nodes cannot load theirs. */
    Load check(PartyObservation now) {
        Map<String, String> unable = new TreeMap<>();
        int wanted = 0;
        int ready = 0;
        long bytesLeft = 0;
        for (Map.Entry<String, NodeAssignment> entry :
                now.assignments().forGeneration(generation).entrySet()) {
            Optional<GenerationStatus> held = held(now, entry.getKey()).filter(entry.getValue()::isKnown);
            int nodeReady = held.map(GenerationStatus::getChunksReady)
                    .map(count -> Math.clamp(count, 0, entry.getValue().chunks().size()))
                    .orElse(0);
            wanted += entry.getValue().chunks().size();
            ready += nodeReady;
            bytesLeft += held.map(MissingChunks::bytes).orElse(0L);
            if (nodeReady < entry.getValue().chunks().size()) {
                lastingProblem(now, entry.getKey())
                        .or(() -> progressTimeout(now, entry.getKey(), held))
                        .ifPresent(text -> unable.put(entry.getKey(), text));
            } else {
                problems.remove(entry.getKey());
            }
        }
        return new Load(ready, wanted, bytesLeft, unable);
    }

    /** Returns a current problem of one of the nodes, to be shown to the administrator; empty if there is none. */
    Optional<String> note() {
        return problems.entrySet().stream()
                .map(entry -> "node " + entry.getKey() + " " + entry.getValue().text())
                .findFirst();
    }

    /** Returns the problem that keeps a node from loading its chunks, if it has lasted longer than allowed. */
    private Optional<String> lastingProblem(PartyObservation now, String nodeId) {
        Optional<NodeProblem> current = currentProblem(now, nodeId);
        if (current.isEmpty()) {
            problems.remove(nodeId);
            return Optional.empty();
        }
        NodeProblem lasting = problems.merge(nodeId, current.get(), NodeProblem::continuedBy);
        return now.nanos() - lasting.sinceNanos() > lasting.timeout().toNanos()
                ? Optional.of(stripped(lasting.text()))
                : Optional.empty();
    }

    private Optional<String> progressTimeout(PartyObservation now, String nodeId, Optional<GenerationStatus> held) {
        long bytes = held.map(status -> status.getBytesReady() + status.getBytesArrived())
                .orElse(0L);
        return progressTimeout.of(nodeId, bytes, now.nanos()).compareTo(timings.loadTimeout()) > 0
                ? Optional.of("has made no progress for %d s, with %s loaded"
                        .formatted(timings.loadTimeout().toSeconds(), new ByteSize(bytes).display()))
                : Optional.empty();
    }

    private Optional<NodeProblem> currentProblem(PartyObservation now, String nodeId) {
        NodeObservation observation = now.nodes().get(nodeId);
        if (observation == null) {
            return Optional.of(new NodeProblem("is gone from ZooKeeper", timings.awayTimeout(), now.nanos()));
        }
        if (observation.status().isEmpty() && observation.polled()) {
            return Optional.of(new NodeProblem(
                    "does not answer (" + observation.problem() + ")", timings.awayTimeout(), now.nanos()));
        }
        return observation
                .held(generation)
                .map(GenerationStatus::getProblem)
                .filter(problem -> !problem.isEmpty())
                .or(() -> refusal.apply(nodeId, generation))
                .map(problem -> new NodeProblem("reports: " + problem, timings.problemTimeout(), now.nanos()));
    }

    private Optional<GenerationStatus> held(PartyObservation now, String nodeId) {
        return Optional.ofNullable(now.nodes().get(nodeId)).flatMap(observation -> observation.held(generation));
    }

    private static String stripped(String sentence) {
        return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
    }

    /**
     * How many chunks of a generation the nodes have loaded.
     *
     * @param ready number of loaded chunks, each replica counted
     * @param wanted number of chunks to load, each replica counted
     * @param bytesLeft what has not come to the nodes yet
     * @param unable nodes that cannot load their chunks, by id, each with the reason
     */
    record Load(int ready, int wanted, long bytesLeft, Map<String, String> unable) {
        boolean complete() {
            return ready == wanted;
        }
    }

    private record NodeProblem(String text, Duration timeout, long sinceNanos) {
        /**
         * Returns the node's next problem. If that is of the same kind, it counts as having begun when this one did.
         */
        NodeProblem continuedBy(NodeProblem next) {
            return next.timeout().equals(timeout) ? new NodeProblem(next.text(), timeout, sinceNanos) : next;
        }
    }
}
