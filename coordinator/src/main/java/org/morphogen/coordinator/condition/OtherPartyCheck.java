package org.morphogen.coordinator.condition;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.failure.FailureText;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;

/** Compares the views of both parties as a client does, since every lookup needs both. */
record OtherPartyCheck(ObservedParty party) {
    /** Of a party's view, clients consider the served generation and four earlier ones. */
    private static final int MAX_GENERATIONS = 5;

    private static final int MAX_QUOTED_CHARS = 200;
    private static final int DIGEST_BYTES_SHOWN = 6;

    /** A generation of each party. */
    private record Pair(ServedGeneration own, ServedGeneration theirs) {
        OptionalLong newestCommonBlock() {
            Set<EpochBinding> listed = Set.copyOf(theirs.getWindowList());
            return own.getWindowList().stream()
                    .filter(listed::contains)
                    .mapToLong(EpochBinding::getBlockNumber)
                    .max();
        }
    }

    /** Returns the newest block that both parties list; empty if there is none, or the other party is not known. */
    OptionalLong commonBlock() {
        return used().map(Pair::newestCommonBlock).orElse(OptionalLong.empty());
    }

    Optional<Problem> problem() {
        List<ClusterView> views = party.otherParty().views();
        if (!party.view().hasServing()) {
            return Optional.empty();
        }
        if (views.isEmpty()) {
            return Optional.of(party.otherParty().silence())
                    .filter(why -> !why.isEmpty())
                    .map(this::silent);
        }
        Optional<Pair> used = used();
        if (used.isPresent()) {
            return unanswered(used.get());
        }
        ClusterView theirs = views.getFirst();
        if (!theirs.hasServing()) {
            return Optional.of(away("Nothing is served by " + other() + "." + quoted(theirs.getPaused()), ""));
        }
        return Optional.of(
                pairs(theirs).findFirst().map(this::apart).orElseGet(() -> differentSnapshots(theirs.getServing())));
    }

    private Problem silent(String why) {
        String description = "No coordinator of " + other() + " answers. " + why + (why.endsWith(".") ? "" : ".");
        return why.contains("otherParty.coordinators")
                ? ProblemChecks.problem(
                        Kind.OTHER_PARTY_AWAY,
                        other(),
                        description,
                        "Correct that setting. Until then, whether clients can look up is not known.")
                : away(description, " If its own status is fine, mend 'otherParty' here, or the network between you.");
    }

    /** Returns the generations that clients query. */
    private Optional<Pair> used() {
        return party.otherParty().views().stream()
                .flatMap(this::pairs)
                .filter(pair -> pair.newestCommonBlock().isPresent())
                .findFirst();
    }

    /** Returns the pairs with the same snapshot, the newest first. */
    private Stream<Pair> pairs(ClusterView other) {
        List<ServedGeneration> own = answered(party.view());
        List<ServedGeneration> theirs = answered(other);
        return IntStream.range(0, own.size())
                .boxed()
                .flatMap(i -> theirs.stream().map(one -> new Pair(own.get(i), one)))
                .filter(pair ->
                        pair.own().getSnapshotDigest().equals(pair.theirs().getSnapshotDigest()))
                .sorted(Comparator.comparingInt(pair -> own.indexOf(pair.own()) + theirs.indexOf(pair.theirs())));
    }

    private static List<ServedGeneration> answered(ClusterView view) {
        return Stream.concat(
                        Stream.of(view.getServing()).filter(_ -> view.hasServing()), view.getEarlierList().stream())
                .filter(generation -> generation.getWindowCount() > 0)
                .limit(MAX_GENERATIONS)
                .toList();
    }

    private Optional<Problem> unanswered(Pair used) {
        if (lacksNode(used.theirs())) {
            return Optional.of(away("No node of " + other() + " is ready for a part of the state.", ""));
        }
        // Of the served generation, ShardCheck knows more than the view.
        if (used.own().getGeneration() == party.view().getServing().getGeneration() || !lacksNode(used.own())) {
            return Optional.empty();
        }
        return Optional.of(problem(
                own(),
                "Only generation %d of this party has a block in common with %s, and no node is ready for a part of it."
                        .formatted(used.own().getGeneration(), other()),
                "Start its nodes, or wait until both parties serve the same snapshot at the same block."));
    }

    private static boolean lacksNode(ServedGeneration generation) {
        return generation.getShardsList().stream()
                .anyMatch(shard -> shard.getReplicasList().stream().noneMatch(Replica::getReady));
    }

    private Problem apart(Pair pair) {
        long ownOldest = pair.own().getWindow(0).getBlockNumber();
        long theirOldest = pair.theirs().getWindow(0).getBlockNumber();
        long ownHead = pair.own().getHead().getBlockNumber();
        long theirHead = pair.theirs().getHead().getBlockNumber();
        String lag = "The newest block of %s is %d, and the oldest that %s still answers for is %d.";
        if (ownHead < theirOldest) {
            return problem(own(), lag.formatted("this party", ownHead, other(), theirOldest), catchingUp());
        }
        if (theirHead < ownOldest) {
            return problem(
                    other(),
                    lag.formatted(other(), theirHead, "this party", ownOldest)
                            + quoted(pair.theirs().getStalled()),
                    tellThem());
        }
        return problem(
                "",
                "The parties have different states of block " + Math.min(ownHead, theirHead) + ".",
                "If only one has followed a reorg yet, this passes. Otherwise compare 'morphogen admin digests' at"
                        + " both.");
    }

    private String catchingUp() {
        if (!party.maintenance().fallbacks().followsChain()) {
            return "This party follows no chain: set 'ethereumNode', and restart its coordinators.";
        }
        return party.stalled().isEmpty()
                ? "Wait: this party is catching up."
                : "Mend what HEAD_STALLED names; this party then catches up by itself.";
    }

    private Problem differentSnapshots(ServedGeneration theirs) {
        ServedGeneration own = party.view().getServing();
        boolean isOwnOlder =
                own.getBaseEpoch().getBlockNumber() < theirs.getBaseEpoch().getBlockNumber();
        return problem(
                "",
                "The parties answer no snapshot in common: this one serves %s, and %s serves %s."
                        .formatted(snapshot(own), other(), snapshot(theirs)),
                "Agree on one snapshot with its operator. To take the newer one, %s runs 'morphogen snapshot fetch' and 'morphogen admin publish'."
                        .formatted(isOwnOlder ? "this party" : other()));
    }

    private static String snapshot(ServedGeneration generation) {
        ByteString digest = generation.getSnapshotDigest();
        byte[] start =
                digest.substring(0, Math.min(digest.size(), DIGEST_BYTES_SHOWN)).toByteArray();
        return HexFormat.of().formatHex(start) + " of block "
                + generation.getBaseEpoch().getBlockNumber();
    }

    private static String quoted(String theirs) {
        return theirs.isEmpty()
                ? ""
                : " It says: \""
                        + FailureText.printable(theirs.substring(0, Math.min(theirs.length(), MAX_QUOTED_CHARS)))
                        + "\"";
    }

    private Problem away(String description, String moreAdvice) {
        return ProblemChecks.problem(Kind.OTHER_PARTY_AWAY, other(), description, tellThem() + moreAdvice);
    }

    private static Problem problem(String subject, String description, String advice) {
        return ProblemChecks.problem(Kind.NO_COMMON_BLOCK, subject, description, advice);
    }

    private String tellThem() {
        return "Tell the operator of " + other() + ": its 'morphogen admin status' says what to do.";
    }

    private String own() {
        return "party " + party.view().getParty();
    }

    private String other() {
        return "party " + (1 - party.view().getParty());
    }
}
