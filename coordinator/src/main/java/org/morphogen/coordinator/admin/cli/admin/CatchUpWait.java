package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.protocol.v1.StatusRequest;
import org.morphogen.server.cluster.CatchUpText;
import org.morphogen.server.cluster.LookupVerdict;

/** A party that served nothing serves a generation at once, and catches up afterwards. This waits for the catch-up. */
record CatchUpWait(AdminClient client, long generation) {
    /** A head that has not moved for this long is not catching up, whatever the party says. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    /** A party takes a moment to notice that it is behind. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(10);
    private static final Set<Kind> APART = Set.of(Kind.NO_COMMON_BLOCK, Kind.OTHER_PARTY_AWAY, Kind.HEAD_BEHIND);

    /** Returns what keeps clients from the newest blocks, if anything does. */
    static Optional<Problem> obstacle(PartyStatus status) {
        return status.getCondition().getProblemsList().stream()
                .filter(problem -> APART.contains(problem.getKind()))
                .findFirst();
    }

    /** Returns whether it is this party that keeps clients from looking up, or from the newest blocks. */
    static boolean isBehind(PartyStatus status) {
        return status.getCondition().getProblemsList().stream().anyMatch(problem -> switch (problem.getKind()) {
            case HEAD_BEHIND, SHARD_DOWN, NO_GENERATION -> true;
            case NO_COMMON_BLOCK -> problem.getSubject().equals("party " + status.getParty());
            default -> false;
        });
    }

    /** Returns whether {@link #await} has ended short of the chain's head. */
    static boolean hasStopped(PartyStatus status) {
        return isBehind(status) || !status.getView().getServing().getStalled().isEmpty();
    }

    /** Waits while the party catches up, and returns its status when it has, or has stopped. */
    PartyStatus await(PrintWriter progress) {
        long head = -1;
        long movedNanos = System.nanoTime();
        long reportedNanos = movedNanos - BETWEEN_REPORTS.toNanos();
        long behindNanos = movedNanos;
        while (true) {
            PartyStatus status = status();
            long now = System.nanoTime();
            long block = status.getView().getServing().getHead().getBlockNumber();
            if (block != head) {
                head = block;
                movedNanos = now;
            }
            boolean hasSeenIt = status.getView().getServing().getGeneration() >= generation;
            boolean isBehind = !hasSeenIt || isBehind(status);
            if (isBehind) {
                behindNanos = now;
            }
            boolean isSettled =
                    now - behindNanos > SETTLING.toNanos() && !LookupVerdict.isPending(status.getCondition());
            if (isSettled || now - movedNanos > STALL_TIMEOUT.toNanos()) {
                return status;
            }
            if (hasSeenIt && isBehind && now - reportedNanos >= BETWEEN_REPORTS.toNanos()) {
                reportedNanos = now;
                progress.println(
                        "catching up with the chain: " + progress(status).orElse("at block " + block));
                progress.flush();
            }
            client.pause();
        }
    }

    /** Returns how far the generation is; empty if the party does not know it to be behind its execution client. */
    Optional<String> progress(PartyStatus status) {
        return status.getCondition().getCatchUpsList().stream()
                .filter(one -> one.getGeneration() == generation)
                .map(CatchUpText::of)
                .findFirst();
    }

    PartyStatus status() {
        return client.ask(stub -> stub.status(StatusRequest.getDefaultInstance()));
    }
}
