package org.morphogen.coordinator.generation.retirement;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyView;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ServedGeneration;

/**
 * Finds out which earlier generations of this party clients still need. A client needs a snapshot that both parties
 * answer, so a party may delete an earlier generation only if both answer a newer one. Both parties order snapshots
 * alike, so both keep the newest common one even if they delete generations at the same time.
 *
 * @param party number of this party
 * @param own generations that this party answers, in any order
 * @param other the other party's cluster view, as far as it is known
 */
public record CommonSnapshots(int party, List<AnsweredGeneration> own, OtherPartyView other) {
    private static final int DIGEST_CHARS = 12;

    public CommonSnapshots {
        own = List.copyOf(own);
    }

    /** Compares the generations in the leader's records with the other party's cluster view. */
    public static CommonSnapshots of(int party, GenerationStore store, OtherPartyView other) {
        List<AnsweredGeneration> own = Stream.concat(store.served().stream(), store.superseded().stream())
                .map(record -> new AnsweredGeneration(record, store.window(record.generation())))
                .toList();
        return new CommonSnapshots(party, own, other);
    }

    /** Returns whether clients need a generation of this party. They never need one that the party does not answer. */
    public GenerationNeed need(long generation) {
        return own.stream()
                .filter(answered -> answered.record().generation() == generation)
                .findFirst()
                .filter(earlier -> own.stream().noneMatch(earlier::isReplacedBy))
                .map(this::need)
                .orElse(GenerationNeed.NONE);
    }

    /**
     * Fails with REQUEST_INVALID if clients need a generation of this party or may need it, so that it is not deleted.
     */
    public void requireNoNeed(long generation) {
        GenerationNeed need = need(generation);
        if (need.kind() != GenerationNeed.Kind.NONE) {
            throw FailureReason.REQUEST_INVALID.because(
                    ("force: %s Once the other party serves the snapshot that this one serves, generation %d can be"
                                    + " retired; to abandon it anyway, add --force.")
                            .formatted(need.why(), generation));
        }
    }

    /**
     * Returns advice for an operator whose nodes lack room for a new generation: which earlier generations can be
     * deleted. Empty if there are no earlier ones.
     */
    public String adviceOnRoom() {
        return own.stream()
                .sorted(Comparator.comparingLong(answered -> answered.record().generation()))
                .limit(Math.max(0, own.size() - 1))
                .map(this::adviceOnRoom)
                .collect(Collectors.joining());
    }

    private String adviceOnRoom(AnsweredGeneration earlier) {
        long generation = earlier.record().generation();
        GenerationNeed need = need(generation);
        return switch (need.kind()) {
            case NONE ->
                " Generation %1$d is still held, and no client needs it any more: 'morphogen admin abandon %1$d' frees its room."
                        .formatted(generation);
            case CERTAIN -> " Generation %d also takes up room and must be kept: %s".formatted(generation, need.why());
            case UNKNOWN, NOT_CONFIGURED ->
                " Generation %1$d is still held. %2$s If it serves the snapshot that this party serves, 'morphogen admin abandon %1$d --force' frees the room; if not, that stops all lookups."
                        .formatted(generation, need.why());
        };
    }

    private GenerationNeed need(AnsweredGeneration earlier) {
        return switch (other) {
            case OtherPartyView.NotNamed(boolean isUnattended) ->
                new GenerationNeed(
                        isUnattended ? GenerationNeed.Kind.UNKNOWN : GenerationNeed.Kind.NOT_CONFIGURED,
                        "Whether %s still needs generation %d cannot be known, since otherParty.coordinators is not set."
                                .formatted(otherName(), earlier.record().generation()));
            case OtherPartyView.Unreachable(String why) ->
                new GenerationNeed(
                        GenerationNeed.Kind.UNKNOWN,
                        "Whether %s still needs generation %d is not known, since it does not answer (%s)."
                                .formatted(otherName(), earlier.record().generation(), withoutFullStop(why)));
            case OtherPartyView.Known(ClusterView view)
            when !view.hasServing() ->
                new GenerationNeed(
                        GenerationNeed.Kind.UNKNOWN,
                        "Whether %s still needs generation %d is not known, since it serves nothing at the moment."
                                .formatted(otherName(), earlier.record().generation()));
            case OtherPartyView.Known(ClusterView view) -> need(earlier, view);
        };
    }

    private GenerationNeed need(AnsweredGeneration earlier, ClusterView view) {
        List<ServedGeneration> theirs = new ArrayList<>(view.getEarlierList());
        theirs.add(view.getServing());
        boolean isCommon = theirs.stream().anyMatch(earlier::isOfSnapshot);
        boolean hasNewer = own.stream()
                .filter(answered -> AnsweredGeneration.BY_SNAPSHOT.compare(answered, earlier) > 0)
                .anyMatch(answered -> theirs.stream().anyMatch(answered::pairsWith));
        boolean servedPair = own.stream()
                .max(Comparator.comparingLong(answered -> answered.record().generation()))
                .filter(served -> served.pairsWith(view.getServing()))
                .isPresent();
        if (!isCommon || hasNewer || servedPair) {
            return GenerationNeed.NONE;
        }
        return new GenerationNeed(
                GenerationNeed.Kind.CERTAIN,
                "Party %d serves snapshot %s, and of this party's snapshots answers none newer than that of generation %d: without it all lookups fail."
                        .formatted(
                                1 - party,
                                shown(view.getServing().getSnapshotDigest()),
                                earlier.record().generation()));
    }

    private String otherName() {
        return "party " + (1 - party);
    }

    private static String shown(ByteString digest) {
        String hex = HexFormat.of().formatHex(digest.toByteArray());
        return hex.substring(0, Math.min(DIGEST_CHARS, hex.length()));
    }

    private static String withoutFullStop(String sentence) {
        return sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
    }
}
