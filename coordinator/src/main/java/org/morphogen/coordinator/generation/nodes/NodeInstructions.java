package org.morphogen.coordinator.generation.nodes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.membership.NodeWatch;
import org.morphogen.coordinator.cluster.membership.TermCheck;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.generation.LeaderTimings;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.DiscardRequest;
import org.morphogen.protocol.v1.DropRequest;
import org.morphogen.protocol.v1.RoutingTable;
import org.morphogen.server.cluster.EntryShards;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes nodes hold the chunks that are assigned to them: compares the assignments with what nodes report, and commands
 * nodes to hold or drop generations. A node gets one command at a time, and the same one again only after a pause.
 * Never waits for a node. For the leader's thread only.
 */
public final class NodeInstructions {
    private static final Logger LOG = LoggerFactory.getLogger(NodeInstructions.class);

    private final int party;
    private final long term;
    private final NodeWatch watch;
    private final Duration deadline;
    private final Duration resendPause;
    private final Executor loop;
    private final Consumer<MorphogenException> onStaleTerm;
    private final Set<String> busy = new HashSet<>();
    private final Map<ReplicaRecord, String> endpoints = new HashMap<>();
    private final Map<NodeInstruction, Long> sentNanos = new HashMap<>();
    private final Map<NodeGeneration, List<String>> sentSources = new HashMap<>();
    private final Map<NodeGeneration, String> refusals = new HashMap<>();

    public NodeInstructions(
            int party,
            long term,
            NodeWatch watch,
            LeaderTimings timings,
            Executor loop,
            Consumer<MorphogenException> onStaleTerm) {
        this.party = party;
        this.term = term;
        this.watch = watch;
        this.deadline = timings.callDeadline();
        this.resendPause = timings.resendPause();
        this.loop = loop;
        this.onStaleTerm = onStaleTerm;
    }

    /**
     * Sends each node the next command that it needs to hold or drop a generation. {@code sources} are the addresses of
     * coordinators from which nodes can copy snapshots.
     */
    public void send(PartyObservation now, List<String> sources, KeptRowsPolicy kept) {
        if (kept.awaitsLateRows()) {
            return;
        }
        sentNanos.values().removeIf(sent -> now.nanos() - sent >= resendPause.toNanos());
        sentSources.keySet().removeIf(key -> isObsolete(key, now));
        refusals.keySet().removeIf(key -> isObsolete(key, now));
        endpoints
                .keySet()
                .removeIf(holder -> now.assignments().forNode(holder.nodeId()).isEmpty());
        now.nodes().values().forEach(node -> sendFirst(node, () -> due(now, node, sources, kept), now));
        // A node that is shut out must still become empty, or its machine could not be removed.
        now.shutOut().stream()
                .flatMap(id -> Stream.ofNullable(watch.observations().get(id)))
                .forEach(node -> sendFirst(node, () -> drops(now, node, kept), now));
    }

    private void sendFirst(NodeObservation node, Supplier<List<NodeInstruction>> due, PartyObservation now) {
        if (node.status().isPresent() && !busy.contains(node.registration().nodeId())) {
            due.get().stream()
                    .filter(instruction -> !sentNanos.containsKey(instruction))
                    .findFirst()
                    .ifPresent(instruction -> send(instruction, now.nanos()));
        }
    }

    private static List<NodeInstruction> drops(PartyObservation now, NodeObservation node, KeptRowsPolicy kept) {
        return now.assignments().unwanted(node).stream()
                .<NodeInstruction>map(generation -> new NodeInstruction.Drop(
                        node.registration().nodeId(),
                        generation,
                        now.assignments().hasFailed(generation),
                        kept.setsAside(generation)))
                .toList();
    }

    private static boolean isObsolete(NodeGeneration key, PartyObservation now) {
        return !now.nodes().containsKey(key.nodeId())
                || now.assignments().forNode(key.nodeId()).stream()
                        .noneMatch(assignment -> assignment.record().generation() == key.generation());
    }

    /** Returns why a node refused the last command to hold a generation; empty if it did not. */
    public Optional<String> refusal(String nodeId, long generation) {
        return Optional.ofNullable(refusals.get(new NodeGeneration(nodeId, generation)));
    }

    /**
     * Returns the commands that a node needs. Those to drop generations come first, because they free the memory that
     * others need.
     */
    private List<NodeInstruction> due(
            PartyObservation now, NodeObservation observation, List<String> sources, KeptRowsPolicy kept) {
        String nodeId = observation.registration().nodeId();
        List<NodeInstruction> instructions = new ArrayList<>(drops(now, observation, kept));
        for (NodeAssignment assignment : now.assignments().forNode(nodeId)) {
            RoutingTable routes =
                    ViewBuilder.routingTable(assignment.whole(), now.shutOut(), holder -> endpoint(holder, now));
            if (needsHold(assignment, observation, sources) || lacks(routes, assignment, observation)) {
                instructions.add(new NodeInstruction.Hold(nodeId, assignment, sources, routes));
            }
        }
        kept.discards(nodeId).forEach(generation -> instructions.add(new NodeInstruction.Discard(nodeId, generation)));
        return instructions;
    }

    /** Returns where a node is registered, or else was last. ZooKeeper may have lost it while other nodes have not. */
    private String endpoint(ReplicaRecord holder, PartyObservation now) {
        Optional.ofNullable(now.nodes().get(holder.nodeId()))
                .ifPresent(node -> endpoints.put(holder, node.registration().endpoint()));
        return endpoints.getOrDefault(holder, holder.endpoint());
    }

    private static boolean lacks(RoutingTable routes, NodeAssignment assignment, NodeObservation observation) {
        return observation
                .held(assignment.record().generation())
                .filter(held -> !held.getRoutingDigest().equals(EntryShards.digest(routes)))
                .isPresent();
    }

    /**
     * Whether a node needs a command to hold its chunks of a generation: it does not know the assignment, or it is
     * still loading and there are other coordinators to copy from than those it knows.
     */
    private boolean needsHold(NodeAssignment assignment, NodeObservation observation, List<String> sources) {
        long generation = assignment.record().generation();
        return observation
                .held(generation)
                .filter(held -> assignment.isKnown(held) && assignment.isNumbered(held))
                .map(held -> !assignment.isMet(held)
                        && !sources.equals(sentSources.get(
                                new NodeGeneration(observation.registration().nodeId(), generation))))
                .orElse(true);
    }

    private void send(NodeInstruction instruction, long nanos) {
        Optional<NodeLink> link = watch.link(instruction.nodeId());
        if (link.isEmpty()) {
            return;
        }
        busy.add(instruction.nodeId());
        sentNanos.put(instruction, nanos);
        var _ = call(link.get(), instruction).whenCompleteAsync((done, thrown) -> answered(instruction, thrown), loop);
    }

    private CompletableFuture<?> call(NodeLink link, NodeInstruction instruction) {
        return switch (instruction) {
            case NodeInstruction.Hold hold ->
                link.hold(
                        hold.assignment().request(hold.nodeId(), party, term, hold.sources(), hold.routes()), deadline);
            case NodeInstruction.Drop drop ->
                link.drop(
                        DropRequest.newBuilder()
                                .setTerm(term)
                                .setParty(party)
                                .setGeneration(drop.generation())
                                .setFailed(drop.failed())
                                .setSetAside(drop.setAside())
                                .build(),
                        deadline);
            case NodeInstruction.Discard discard ->
                link.discard(
                        DiscardRequest.newBuilder()
                                .setTerm(term)
                                .setParty(party)
                                .setGeneration(discard.generation())
                                .build(),
                        deadline);
        };
    }

    private void answered(NodeInstruction instruction, @Nullable Throwable thrown) {
        busy.remove(instruction.nodeId());
        NodeGeneration key = new NodeGeneration(instruction.nodeId(), instruction.generation());
        if (thrown == null) {
            refusals.remove(key);
            if (instruction instanceof NodeInstruction.Hold hold) {
                sentSources.put(key, hold.sources());
            }
            return;
        }
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        MorphogenException failure = FailureCodec.fromStatus("Node " + instruction.nodeId(), cause);
        if (failure.reason() == FailureReason.STALE_TERM && TermCheck.isCredible(seenTerm(failure), term)) {
            onStaleTerm.accept(failure);
        } else if (!failure.explain().equals(refusals.get(key))) {
            LOG.warn("A Hold or Drop call for generation {} failed. {}", instruction.generation(), failure.explain());
            refusals.put(key, failure.explain());
        }
    }

    private static long seenTerm(MorphogenException failure) {
        try {
            return Long.parseLong(failure.facts().getOrDefault("term", "0"));
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }

    private record NodeGeneration(String nodeId, long generation) {}
}
