package org.morphogen.coordinator.health.condition;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.otherparty.GenerationPair;
import org.morphogen.failure.FailureText;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.server.cluster.LookupVerdict;

/** Compares the views of both parties as a client does, since every lookup needs both. */
record OtherPartyCheck(ObservedParty party) {
    private static final int MAX_QUOTED_CHARS = 200;
    private static final int DIGEST_BYTES_SHOWN = 6;

    /** A head that has not moved for this long is not catching up. */
    private static final Duration MOVING = Duration.ofMinutes(1);

    /** Returns the newest block that both parties list; empty if there is none, or the other party is not known. */
    Optional<Long> commonBlock() {
        return party.used().flatMap(GenerationPair::newestCommon).map(EpochBinding::getBlockNumber);
    }

    /** Returns a problem if wallets refuse the block that lookups are answered for. */
    Optional<Problem> oldBlock() {
        Optional<GenerationPair> used = party.used();
        if (!party.blockAge().isTooOld() || (used.isEmpty() && problem().isPresent())) {
            return Optional.empty();
        }
        long block = commonBlock().orElse(party.headBlock());
        String old = "Wallets refuse block %d, the newest that %s: it is %s old."
                .formatted(
                        block,
                        used.isPresent() ? "both parties have" : "this party has",
                        LookupVerdict.age(party.blockAge().age().orElseThrow()));
        long theirHead =
                used.map(pair -> pair.theirs().getHead().getBlockNumber()).orElse(block);
        if (party.headBlock() > block && theirHead == block) {
            return Optional.of(ProblemChecks.problem(
                    Kind.BLOCK_TOO_OLD,
                    other(),
                    old + " It is the head of " + other() + "."
                            + quoted(used.orElseThrow().theirs().getStalled()),
                    tellThem()));
        }
        boolean isOwn = theirHead > block || party.blocksBehind().orElse(0) > 0;
        return Optional.of(ProblemChecks.problem(
                Kind.BLOCK_TOO_OLD,
                isOwn ? own() : "",
                old,
                isOwn
                        ? catchingUp()
                        : obstacle()
                                .orElse(
                                        "Check that the execution client follows its chain, and this machine's clock. For a"
                                                + " test chain that makes blocks on demand, set 'maxBlockAge: 0'.")));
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
        Optional<GenerationPair> used = party.used();
        if (used.isPresent()) {
            return unanswered(used.get());
        }
        ClusterView theirs = views.getFirst();
        if (!theirs.hasServing()) {
            return Optional.of(away("Nothing is served by " + other() + "." + quoted(theirs.getPaused()), ""));
        }
        return Optional.of(GenerationPair.all(party.view(), theirs)
                .findFirst()
                .map(this::apart)
                .orElseGet(() -> differentSnapshots(theirs.getServing())));
    }

    private Problem silent(String why) {
        String description = "No coordinator of " + other() + " answers. " + why + (why.endsWith(".") ? "" : ".");
        return party.otherParty().isMisnamed()
                ? ProblemChecks.problem(
                        Kind.OTHER_PARTY_AWAY,
                        other(),
                        description,
                        "Correct that setting. Until then, whether clients can look up is not known.")
                : away(description, " If its own status is fine, fix 'otherParty' here, or the network between you.");
    }

    private Optional<Problem> unanswered(GenerationPair used) {
        int own = party.view().getParty();
        Optional<Shard> theirs = unanswered(1 - own, used.theirs());
        if (theirs.isPresent()) {
            return Optional.of(theirs.get().getReplicasList().stream()
                    .filter(Replica::getReady)
                    .flatMap(replica -> party.probeFailure(1 - own, replica).stream())
                    .findFirst()
                    .map(why -> away(
                            "No node of " + other() + " answers lookups in a part of the state. " + why,
                            " If its own status is fine, 'morphogen probe' from another network shows whether only"
                                    + " this machine is blocked."))
                    .orElseGet(() -> away("No node of " + other() + " is ready for a part of the state.", "")));
        }
        // Of the served generation, ShardCheck knows more than the view.
        if (used.own().getGeneration() == party.view().getServing().getGeneration()
                || unanswered(own, used.own()).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(problem(
                own(),
                "Only generation %d of this party has a block in common with %s, and no node is ready for a part of it."
                        .formatted(used.own().getGeneration(), other()),
                "Start its nodes, or wait until both parties serve the same snapshot at the same block."));
    }

    /** Returns a shard none of whose replicas answers. */
    private Optional<Shard> unanswered(int ofParty, ServedGeneration generation) {
        return generation.getShardsList().stream()
                .filter(shard -> shard.getReplicasList().stream()
                        .noneMatch(replica -> replica.getReady()
                                && party.probeFailure(ofParty, replica).isEmpty()))
                .findFirst();
    }

    private Problem apart(GenerationPair pair) {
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
                "If only one has followed a reorg so far, this resolves itself. Otherwise compare "
                        + party.supervision().admin("digests") + " at both.");
    }

    /** Returns what to do for this party, which is behind. */
    private String catchingUp() {
        Instant moved = Instant.ofEpochSecond(party.view().getServing().getHeadSince());
        return obstacle()
                .orElse(
                        moved.plus(MOVING).isAfter(party.blockAge().now())
                                ? "Wait: this party is catching up."
                                : "This party's head is not advancing: check its execution client, and read the"
                                        + " leader's log.");
    }

    /** Returns what to do if something is known to keep this party from new blocks. */
    private Optional<String> obstacle() {
        if (!party.maintenance().fallbacks().followsChain()) {
            return Optional.of("This party follows no chain: set 'ethereumNode', and restart its coordinators.");
        }
        String mend = "Fix the problem under %s; this party then catches up by itself.";
        if (!party.zooKeeperConnected()) {
            return Optional.of(mend.formatted(Kind.ZOOKEEPER_AWAY));
        }
        if (party.leader().isEmpty()) {
            return Optional.of(mend.formatted(Kind.NO_LEADER));
        }
        return Optional.of(mend.formatted(Kind.HEAD_STALLED))
                .filter(_ -> !party.stalled().isEmpty());
    }

    private Problem differentSnapshots(ServedGeneration theirs) {
        ServedGeneration own = party.view().getServing();
        boolean isOwnOlder =
                own.getBaseEpoch().getBlockNumber() < theirs.getBaseEpoch().getBlockNumber();
        return problem(
                "",
                "The parties have no snapshot in common: this one serves %s, and %s serves %s."
                        .formatted(snapshot(own), other(), snapshot(theirs)),
                "Agree on one snapshot with its operator. To take the newer one, %s runs 'morphogen snapshot fetch' and %s."
                        .formatted(
                                isOwnOlder ? "this party" : other(),
                                (isOwnOlder ? party.supervision() : Supervision.NONE).admin("publish")));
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
