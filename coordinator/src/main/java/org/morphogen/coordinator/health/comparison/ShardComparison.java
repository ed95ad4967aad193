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
 */
record ShardComparison(KnownNodes nodes, int party, long term, ServedGeneration serving, Optional<OtherMatrix> other) {
    private static final Logger LOG = LoggerFactory.getLogger(ShardComparison.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    /** A node that is busy with clients' queries may need a while. */
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(30);
    /** Includes the check of a chunk's seals, at most 1 GiB. */
    private static final Duration RENEWAL_DEADLINE = Duration.ofMinutes(2);

    /** How a comparison has ended. */
    enum Outcome {
        /** There were not two answers to compare. */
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
        if (!differ(answers)) {
            return answers.size() > 1 ? Outcome.EQUAL : Outcome.NONE;
        }
        boolean renewed = false;
        for (ChunkId chunk : held.chunks()) {
            // The same keys again: the chunks' answers add up to those above, so those of one chunk must differ.
            Map<String, AnswerRows> each = ask(held.shard(), lookups, List.of(chunk));
            if (differ(each)) {
                if (!renew(chunk, lookups, each)) {
                    return Outcome.UNCLEAR;
                }
                renewed = true;
            }
        }
        return renewed ? Outcome.RENEWED : Outcome.UNCLEAR;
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

    /** Has those replicas take a chunk anew that have it wrong. Returns false if nothing shows which these are. */
    private boolean renew(ChunkId chunk, RandomLookups lookups, Map<String, AnswerRows> answers) {
        Set<String> right = majority(answers);
        if (right.isEmpty()) {
            right = confirmed(chunk, lookups, answers);
        }
        if (right.isEmpty()) {
            return answers.keySet().stream().anyMatch(node -> renew(node, chunk, true));
        }
        Set<String> wrong = new HashSet<>(answers.keySet());
        wrong.removeAll(right);
        return wrong.stream().filter(node -> renew(node, chunk, false)).count() == wrong.size();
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

    private boolean renew(String node, ChunkId chunk, boolean onlyIfDamaged) {
        RenewChunkRequest request = RenewChunkRequest.newBuilder()
                .setTerm(term)
                .setParty(party)
                .setGeneration(serving.getGeneration())
                .setChunk(DeltaCodec.write(chunk))
                .setOnlyIfDamaged(onlyIfDamaged)
                .build();
        try {
            boolean renewed = nodes.link(node).isPresent()
                    && nodes.link(node)
                            .get()
                            .renewChunk(request, RENEWAL_DEADLINE)
                            .join();
            if (renewed) {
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
