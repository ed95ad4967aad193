package org.morphogen.coordinator.health.comparison;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.RenewChunkRequest;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.snapshot.ChunkId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares what the replicas of shards answer at one epoch.
 *
 * @param nodes the nodes of this party
 * @param party number of this party
 * @param term the leader's term, for commands to nodes
 * @param serving the generation to compare
 * @param other the other party's rows of the same state, if it answers for it
 * @param reloaded the chunks that were loaded again on the other party's word, and have not been equal since; changed here
 */
record ShardComparison(
        KnownNodes nodes,
        int party,
        long term,
        ServedGeneration serving,
        Optional<OtherMatrix> other,
        Set<ChunkId> reloaded) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardComparison.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    /** A node that is busy with clients' queries may need a while. */
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(30);
    /** Includes the check of a chunk's seals, at most 1 GiB. */
    private static final Duration RENEWAL_DEADLINE = Duration.ofMinutes(2);

    /** How a comparison has ended. */
    enum Outcome {
        /** There were not two answers to compare, or they did not differ again. */
        NONE,
        EQUAL,
        /** A replica was wrong, and takes its rows anew. */
        RENEWED,
        /** The replicas differ, and nothing shows which is right. */
        UNCLEAR
    }

    /** Compares the replicas of a shard with one another; has a wrong one take the differing chunks anew. */
    Outcome replicas(ShardTable held) {
        if (held.shard().getReplicasList().stream().filter(Replica::getReady).count() < 2) {
            return Outcome.NONE;
        }
        RandomLookups lookups = new RandomLookups(held.table(), RANDOM);
        Map<String, AnswerRows> answers = ask(held.shard(), lookups, held.chunks());
        if (answers.size() < 2) {
            return Outcome.NONE;
        }
        if (!differ(answers)) {
            held.chunks().forEach(reloaded::remove);
            return Outcome.EQUAL;
        }
        Outcome outcome = Outcome.NONE;
        for (ChunkId chunk : held.chunks()) {
            Map<String, AnswerRows> each = ask(held.shard(), lookups, List.of(chunk));
            // Wrong rows give the same answer again. Other wrong answers are for the self-tests to find.
            if (differ(each) && each.equals(ask(held.shard(), lookups, List.of(chunk)))) {
                if (!renewByOwnEvidence(chunk, each)) {
                    return reloadByOtherParty(chunk, lookups, each) ? Outcome.RENEWED : Outcome.UNCLEAR;
                }
                outcome = Outcome.RENEWED;
            }
        }
        return outcome;
    }

    /** Whether all ready replicas of a shard contradict the other party. Fails if the other party does not answer. */
    boolean contradictsOtherParty(ShardTable held) {
        RandomLookups lookups = new RandomLookups(held.table(), RANDOM);
        Map<String, AnswerRows> answers = ask(held.shard(), lookups, held.chunks());
        return !answers.isEmpty()
                && other.filter(matrix -> matrix.confirmed(party, lookups, answers, held.chunks())
                                .isEmpty())
                        .isPresent();
    }

    private static boolean differ(Map<String, AnswerRows> answers) {
        return new HashSet<>(answers.values()).size() > 1;
    }

    /** Asks all ready replicas of a shard at the same time. Leaves out those that do not answer. */
    private Map<String, AnswerRows> ask(Shard shard, RandomLookups lookups, List<ChunkId> chunks) {
        EpochBinding at = other.map(OtherMatrix::at).orElse(serving.getHead());
        QueryRequest request = lookups.request(party, serving.getGeneration(), at, chunks);
        Map<String, CompletableFuture<AnswerRows>> calls = new TreeMap<>();
        shard.getReplicasList().stream()
                .filter(Replica::getReady)
                .map(Replica::getNodeId)
                .forEach(node ->
                        nodes.link(node).ifPresent(link -> calls.put(node, link.query(request, QUERY_DEADLINE))));
        Map<String, AnswerRows> answers = new TreeMap<>();
        calls.forEach((node, call) -> {
            try {
                answers.put(node, call.join());
            } catch (CompletionException e) {
                LOG.debug("{} is not compared", node, e);
            }
        });
        return answers;
    }

    /** Has the replicas copy a chunk that are outvoted, or have a wrong seal. Returns false if there are none. */
    private boolean renewByOwnEvidence(ChunkId chunk, Map<String, AnswerRows> answers) {
        Set<String> right = majority(answers);
        return right.isEmpty()
                ? answers.keySet().stream()
                        .anyMatch(node -> renew(node, chunk, request(chunk).setOnlyIfDamaged(true)))
                : renewOthers(right, answers, chunk, request(chunk));
    }

    /**
     * The other party may lie, and a sound node that copied a wrong one's rows would lose the party's only right ones. So its word
     * only makes a node load the chunk from its own disk, and only once.
     */
    private boolean reloadByOtherParty(ChunkId chunk, RandomLookups lookups, Map<String, AnswerRows> answers) {
        Set<String> right = confirmed(chunk, lookups, answers);
        return !right.isEmpty()
                && reloaded.add(chunk)
                && renewOthers(
                        right,
                        answers,
                        chunk,
                        request(chunk).setOnlyIfDamaged(true).setFromDisk(true));
    }

    private boolean renewOthers(
            Set<String> right, Map<String, AnswerRows> answers, ChunkId chunk, RenewChunkRequest.Builder request) {
        Set<String> wrong = new HashSet<>(answers.keySet());
        wrong.removeAll(right);
        return !wrong.isEmpty()
                && wrong.stream().filter(node -> renew(node, chunk, request)).count() == wrong.size();
    }

    /** Returns the nodes that give the answer of more than half of all; empty if there is none. */
    static Set<String> majority(Map<String, AnswerRows> answers) {
        return answers.values().stream()
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .entrySet()
                .stream()
                .filter(answer -> 2 * answer.getValue() > answers.size())
                .flatMap(answer ->
                        answers.keySet().stream().filter(node -> answer.getKey().equals(answers.get(node))))
                .collect(Collectors.toSet());
    }

    private Set<String> confirmed(ChunkId chunk, RandomLookups lookups, Map<String, AnswerRows> answers) {
        try {
            return other.map(matrix -> matrix.confirmed(party, lookups, answers, List.of(chunk)))
                    .orElse(Set.of());
        } catch (MorphogenException e) {
            LOG.warn("The other party cannot tell which replica is right. {}", e.explain());
            return Set.of();
        }
    }

    private RenewChunkRequest.Builder request(ChunkId chunk) {
        return RenewChunkRequest.newBuilder()
                .setTerm(term)
                .setParty(party)
                .setGeneration(serving.getGeneration())
                .setChunk(DeltaCodec.write(chunk));
    }

    private boolean renew(String node, ChunkId chunk, RenewChunkRequest.Builder request) {
        try {
            boolean renewed = nodes.link(node)
                    .map(link ->
                            link.renewChunk(request.build(), RENEWAL_DEADLINE).join())
                    .orElse(false);
            if (renewed && request.getFromDisk()) {
                LOG.warn("{} differs from the other party in chunk {} and is loading it again from disk.", node, chunk);
            } else if (renewed) {
                LOG.error(
                        "{} has wrong rows in chunk {} and is copying them again from other replicas. Check its"
                                + " machine.",
                        node,
                        chunk);
            }
            return renewed;
        } catch (CompletionException e) {
            LOG.warn("{} cannot copy chunk {} again", node, chunk, e);
            return false;
        }
    }
}
