package org.morphogen.coordinator.upkeep.recovery;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.coordinator.building.SnapshotVerifier;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinFetch;
import org.morphogen.coordinator.upkeep.join.JoinOffer;
import org.morphogen.coordinator.upkeep.renewal.RenewalBudget;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;

/**
 * Takes the other party's snapshot, and proves every row against this party's own execution client. That runs beside the
 * coordinator's other work, within the heap of a renewal.
 *
 * @param party this party's number
 * @param other how to reach the other party; empty if the settings do not name it
 * @param tokens returns the files with the other party's token; any may be the current one
 * @param isRenewing whether a renewal uses that heap now
 */
public record Rejoin(
        RecoverFrom allowed,
        int party,
        Optional<OtherHosts> other,
        Supplier<List<Path>> tokens,
        OwnChain chain,
        RecoveryFolders folders,
        BooleanSupplier isRenewing) {
    private static final String NAME = "the other party";
    private static final Duration MAX_WAIT = Duration.ofMinutes(10);
    private static final Duration RENEWAL_POLL = Duration.ofSeconds(1);
    private static final int CONNECTIONS = 4;

    /** The snapshot, and half as much for its verification. */
    private static final double COPIES = 1.5;

    /**
     * What the party's own state says of a rejoin.
     *
     * @param memoryBytes what all nodes have for one replica of the rows
     * @param chainId 0 if it is unknown
     */
    record Terms(Loss loss, long head, RejoinRules rules, long memoryBytes, long chainId) {}

    /** @param matrixBytes the size of the party's own state. What the other party says of its size must not decide */
    Remedy plan(Terms terms, long matrixBytes) throws InterruptedException {
        try {
            requireAllowed();
            terms.rules().requireReplaceable();
        } catch (MorphogenException e) {
            return Remedy.blocked(WayBack.closed(NAME, e.explain()));
        }
        Duration time = WayBack.Source.OTHER_PARTY.time(matrixBytes, 0);
        try {
            URI client = chain.inSync(terms.chainId());
            Path token = checkOffer(terms, client);
            return new Remedy(
                    new WayBack(NAME, time, Optional.empty()),
                    progress -> Optional.of(run(terms, token, client, progress)));
        } catch (MorphogenException e) {
            return Remedy.blocked(NAME, time, e);
        }
    }

    private void requireAllowed() {
        if (allowed != RecoverFrom.ANY) {
            throw obstacle(
                    "--no-rejoin, or the setting recoverFrom, forbids it.",
                    "Start the party without that option, or restore a backup.");
        }
        if (chain.clients().isEmpty()) {
            throw obstacle(
                    "It has no execution client to verify a snapshot against.",
                    "Publish a snapshot, or start a trial again in a new --folder.");
        }
        if (other.isEmpty()) {
            throw obstacle("The other party is not configured.", "Name it with --other, or the setting otherParty.");
        }
    }

    /** Returns the token that the other party has accepted. */
    private Path checkOffer(Terms terms, URI client) {
        for (Path token : tokens.get()) {
            try (JoinClient joined = connect(token)) {
                check(joined.describe(), terms, client);
                return token;
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.NOT_ALLOWED) {
                    throw e.reason() == FailureReason.UNAVAILABLE
                            ? e.advising("The party resumes automatically once the other one is serving.")
                            : e;
                }
            }
        }
        throw obstacle(
                "It lacks that party's current join token.",
                "Ask its operator for the join-token file, and name it with --token-file, or the setting otherJoinToken.");
    }

    private JoinClient connect(Path token) {
        return new JoinClient(other.orElseThrow(), token);
    }

    private String otherName() {
        return other.orElseThrow().named().stream().map(Endpoint::toString).collect(Collectors.joining(","));
    }

    private void check(JoinOffer offer, Terms terms, URI client) {
        if (offer.party() == party) {
            throw obstacle(otherName() + " has the same party number as this one.", "Correct the other party's name.");
        }
        if (terms.loss().leavesRows() && offer.block().number() <= terms.head()) {
            throw obstacle(
                    "That party is not ahead of this one.", "If it is stuck too, both parties need a new snapshot.");
        }
        OwnChain.requireOnChain(otherName(), offer.block(), client);
        var _ = threadsFor(offer.matrixBytes(), terms);
    }

    /** Fails unless the nodes, the disk and the heap have room for a snapshot of this size. */
    private int threadsFor(long matrixBytes, Terms terms) {
        if (matrixBytes > terms.memoryBytes()) {
            throw obstacle(
                    "That party's snapshot does not fit in this party's memory.",
                    "Give the nodes more memory, with --memory or on their GPUs, or add some.");
        }
        folders.requireDisk((long) (matrixBytes * COPIES));
        return RenewalBudget.threadsFor(matrixBytes);
    }

    private SnapshotDirectory run(Terms terms, Path token, URI client, RecoveryProgress progress)
            throws IOException, InterruptedException {
        progress.notice(terms.loss().clause() + ", so the party is rejoining " + otherName() + ".", true);
        progress.step(NAME, RecoveryProgress.FETCHING);
        Path work = folders.downloadAlone("other-party");
        Path out = work.resolve("snapshot");
        if (Files.notExists(out)) {
            try (JoinClient joined = connect(token)) {
                var _ = new JoinFetch(joined, out, progress, progress::notice)
                        .waitingAtMost(MAX_WAIT)
                        .run(CONNECTIONS);
            }
        }
        try {
            SnapshotDirectory offered = SnapshotDirectory.open(out);
            terms.rules().requireOwnSchedule(offered.manifest());
            RejoinRules.requireRecent(offered.manifest(), terms.loss(), terms.head());
            OwnChain.requireOnChain(otherName(), offered.manifest().block(), client);
            prove(offered, work.resolve("proof"), threadsFor(offered.manifest().matrixBytes(), terms), progress);
            return folders.install(offered);
        } catch (MorphogenException e) {
            // A block that the execution client lacks must not be offered to it for ever either.
            if (Set.of(FailureReason.SNAPSHOT_INVALID, FailureReason.SNAPSHOT_UNKNOWN, FailureReason.SETTINGS_INVALID)
                    .contains(e.reason())) {
                WorkFolder.remove(work);
            }
            throw e;
        }
    }

    private void prove(SnapshotDirectory offered, Path scratch, int threads, RecoveryProgress progress)
            throws IOException, InterruptedException {
        while (isRenewing.getAsBoolean()) {
            progress.step(NAME, "waiting for a renewal's build");
            Thread.sleep(RENEWAL_POLL);
        }
        progress.step(NAME, "verifying");
        try {
            SnapshotVerifier.proveForeign(offered, scratch, threads, progress);
        } catch (MorphogenException e) {
            throw e.reason() != FailureReason.SNAPSHOT_INVALID
                    ? e
                    : e.reason()
                            .because("The snapshot from " + otherName()
                                    + " is forged or damaged and will not be served: " + e.getMessage())
                            .advising("Tell the other operator.")
                            .causedBy(e);
        }
    }

    private static MorphogenException obstacle(String cause, String remedy) {
        return FailureReason.CAPACITY_LACKING.because(cause).advising(remedy);
    }
}
