package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.DropRoundRequest;
import org.morphogen.protocol.v1.GetPublicationRequest;
import org.morphogen.protocol.v1.HoldRoundRequest;
import org.morphogen.protocol.v1.HoldRoundResponse;
import org.morphogen.protocol.v1.PutPublicationStart;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;

/** The calls with which a leader has nodes hold rounds. Thread-safe. */
record RoundReplicaClient(KnownNodes nodes, long term, PublicationFolder folder) {
    /** Long enough for the largest table, which a node makes within the call. */
    private static final Duration MAKING = Duration.ofMinutes(2);

    private static final Duration SENDING = Duration.ofMinutes(5);
    private static final Duration DROPPING = Duration.ofSeconds(5);
    private static final Set<FailureReason> SILENCE = Set.of(
            FailureReason.UNAVAILABLE, FailureReason.DEADLINE_PASSED, FailureReason.BUSY, FailureReason.STALE_TERM);

    /** Tells a node what it should have of a round. The future fails if the node is away. */
    CompletableFuture<HoldRoundResponse> hold(String home, RoundRecord round) {
        HoldRoundRequest.Builder request = HoldRoundRequest.newBuilder()
                .setTerm(term)
                .setId(ByteString.copyFrom(round.roundId().bytes()))
                .setRowBytes(round.plan().rowBytes())
                .setComplete(round.state() != Round.State.COLLECTING)
                .setEnds(round.ends());
        round.publications().forEach(publication -> request.addPublications(message(publication)));
        return link(home)
                .map(node -> node.holdRound(request.build(), MAKING))
                .orElseGet(() -> CompletableFuture.failedFuture(away(home)));
    }

    static RoundPublication message(RoundRecord.Publication publication) {
        return RoundPublication.newBuilder()
                .setPublisher(publication.publisher())
                .setSha256(ByteString.copyFrom(
                        Bytes32.parse("0x" + publication.sha256()).bytes()))
                .setRecords(publication.records())
                .build();
    }

    /** Brings a publication to a node; returns when it is on the node's disk. */
    void put(String home, RoundId round, Bytes32 sha256, Path file) {
        link(home)
                .orElseThrow(() -> away(home))
                .putPublication(
                        PutPublicationStart.newBuilder()
                                .setTerm(term)
                                .setId(ByteString.copyFrom(round.bytes()))
                                .setSha256(ByteString.copyFrom(sha256.bytes()))
                                .build(),
                        file,
                        SENDING);
    }

    /**
     * Gets a publication from the first of some nodes that has it. The caller closes the file.
     *
     * @param unanswered is told of each node that is in the cluster, but has not said whether it has the publication
     */
    PublicationFile get(List<String> homes, RoundId round, Bytes32 sha256, Consumer<String> unanswered) {
        MorphogenException last = FailureReason.UNAVAILABLE.because("No node has the publication.");
        for (String home : homes) {
            PublicationFile file = folder.create(RoundPlan.MAX_PUBLICATION_BYTES);
            try {
                link(home)
                        .orElseThrow(() -> away(home))
                        .getPublication(
                                GetPublicationRequest.newBuilder()
                                        .setTerm(term)
                                        .setId(ByteString.copyFrom(round.bytes()))
                                        .setSha256(ByteString.copyFrom(sha256.bytes()))
                                        .build(),
                                part -> file.add(part.getRecords()),
                                SENDING);
                file.finish(sha256);
                return file;
            } catch (MorphogenException e) {
                file.close();
                last = e;
                if (SILENCE.contains(e.reason()) && link(home).isPresent()) {
                    unanswered.accept(home);
                }
            }
        }
        throw last;
    }

    /** Has a node forget a round; returns whether it has. */
    boolean drop(String home, RoundId round) {
        DropRoundRequest request = DropRoundRequest.newBuilder()
                .setTerm(term)
                .setId(ByteString.copyFrom(round.bytes()))
                .build();
        return link(home)
                .map(node -> node.dropRound(request, DROPPING).handle((done, failed) -> failed == null))
                .map(CompletableFuture::join)
                .orElse(false);
    }

    private Optional<NodeLink> link(String home) {
        return nodes.link(home);
    }

    private static MorphogenException away(String home) {
        return FailureReason.UNAVAILABLE.because("Node " + home + " is unavailable.");
    }
}
