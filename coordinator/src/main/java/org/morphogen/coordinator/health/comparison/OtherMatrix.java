package org.morphogen.coordinator.health.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyView;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.snapshot.ChunkId;

/**
 * The other party's rows of the same snapshot at an epoch that both parties answer.
 *
 * @param watch calls the other party's nodes
 * @param theirs the generation, as the other party's view describes it
 * @param at the newest epoch in both windows
 */
record OtherMatrix(OtherPartyWatch watch, ServedGeneration theirs, EpochBinding at) {
    /** Returns the other party's rows for a generation of this party; empty if it answers for no such state. */
    static Optional<OtherMatrix> of(OtherPartyWatch watch, ServedGeneration ours) {
        return watch.view() instanceof OtherPartyView.Known known
                ? Stream.concat(Stream.of(known.view().getServing()), known.view().getEarlierList().stream())
                        .filter(theirs -> theirs.getSnapshotDigest().equals(ours.getSnapshotDigest()))
                        .flatMap(theirs ->
                                newestCommon(ours, theirs).map(at -> new OtherMatrix(watch, theirs, at)).stream())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<EpochBinding> newestCommon(ServedGeneration ours, ServedGeneration theirs) {
        Set<Object> known =
                theirs.getWindowList().stream().map(EpochBinding::getDigest).collect(Collectors.toSet());
        return ours.getWindowList().reversed().stream()
                .filter(epoch -> known.contains(epoch.getDigest()))
                .findFirst();
    }

    /**
     * Returns those of this party's nodes whose answers agree with the other party's. Fails if the other party does not
     * answer.
     *
     * @param answers this party's answers about these chunks, by node id
     */
    Set<String> confirmed(int party, RandomLookups lookups, Map<String, AnswerRows> answers, List<ChunkId> chunks) {
        Map<Shard, List<ChunkId>> byShard = chunks.stream().collect(Collectors.groupingBy(this::shard));
        List<AnswerRows> other = new ArrayList<>();
        byShard.forEach((shard, part) ->
                other.add(watch.query(endpoint(shard), lookups.request(1 - party, theirs.getGeneration(), at, part))));
        return answers.entrySet().stream()
                .filter(answer -> lookups.addUp(answer.getValue(), other, chunks))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private Shard shard(ChunkId chunk) {
        return theirs.getShardsList().stream()
                .filter(shard -> ViewBuilder.holds(shard, chunk))
                .findFirst()
                .orElseThrow(() -> FailureReason.PARTY_MISBEHAVES.because(
                        "The other party's view names no shard for chunk " + chunk + "."));
    }

    private static String endpoint(Shard shard) {
        return shard.getReplicasList().stream()
                .filter(Replica::getReady)
                .findFirst()
                .orElseThrow(() -> FailureReason.UNAVAILABLE.because(
                        "The other party has no ready replica of shard " + shard.getId() + "."))
                .getEndpoint();
    }
}
