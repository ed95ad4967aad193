package org.morphogen.party.recovery;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinOffer;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.settings.ChainCheck;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.settings.PartyRecord;
import org.morphogen.party.setup.JoinedSnapshot;
import org.morphogen.party.status.Loss;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.PartyName;

/**
 * Replaces a party's data with the other party's snapshot, verified against its own execution client. The servers run
 * during the fetch, so that the party may still heal otherwise. They stop for the verification, which needs their
 * memory.
 */
final class Rejoin {
    private static final String GOES_ON = "The party then resumes automatically.";
    private static final int MAX_WAIT_MINUTES = 10;

    private final PartyOptions options;
    private final SnapshotCommands commands;
    private final PartyFolder folder;
    private final PartyServers servers;
    private final PartyProgress progress;
    private final Counter rejoins;
    private final Download download;

    Rejoin(
            PartyOptions options,
            SnapshotCommands commands,
            PartyServers servers,
            Download download,
            PartyProgress progress,
            MeterRegistry metrics) {
        this.options = options;
        this.commands = commands;
        this.folder = commands.folder();
        this.servers = servers;
        this.download = download;
        this.progress = progress;
        this.rejoins = Counter.builder("morphogen.supervisor.rejoins")
                .description("Attempts to rejoin the other party.")
                .register(metrics);
    }

    boolean isAllowed() {
        return !options.noRejoin() && options.other().isPresent();
    }

    Optional<WayBack.Work> plan(Loss loss, long head) throws IOException, InterruptedException {
        ChainCheck chain = new ChainCheck(options, progress::say);
        if (loss == Loss.BLOCKS && !chain.isBeyondHistory(head)) {
            return Optional.empty();
        }
        if (options.noRejoin()) {
            throw obstacle("--no-rejoin forbids it.", "Start the party without that option, or restore a backup.");
        }
        if (options.executionClients().isEmpty()) {
            throw obstacle("A trial has no chain to verify a snapshot against.", "Start it again in a new --folder.");
        }
        new ServerData(folder).requireReplaceable();
        RejoinRules rules = new RejoinRules(folder.manifests());
        rules.requireReplaceable();
        PartyName other = options.other()
                .orElseThrow(() -> obstacle("The other party is not" + " configured.", "Start it with --other."));
        PartyRecord own = folder.read();
        URI client = chain.inSync(own.chain())
                .orElseThrow(() ->
                        obstacle("Its execution client is down or syncing.", "Start it, or let it finish. " + GOES_ON));
        TokenExchange.Answer<JoinOffer> answer = new TokenExchange(options, folder).call(JoinClient::describe);
        JoinOffer offer = answer.value();
        if (offer.party() == own.party()) {
            throw obstacle(other + " has the same party number as this one.", "Correct --other.");
        }
        if (loss.leavesRows() && offer.block().number() <= head) {
            throw obstacle(
                    "That party is not ahead of this one.",
                    "If it is stuck too, both parties need a new" + " snapshot.");
        }
        JoinedSnapshot snapshot = new JoinedSnapshot(other, answer.token(), Optional.of(client), commands, progress);
        snapshot.requireOnChain(offer.block(), client);
        requireRoom(offer.matrixBytes(), own);
        return Optional.of(() -> {
            progress.say(loss.clause() + ", so the party is rejoining " + other + ".");
            rejoins.increment();
            WorkFolder.remove(folder.unverifiedBackup());
            run(snapshot, rules, loss, head);
        });
    }

    private void requireRoom(long matrixBytes, PartyRecord own) throws IOException {
        // Members share the rows, and their leader drops nothing for a snapshot that does not fit.
        if (matrixBytes > own.capacity().rowBytes() && !folder.member().isMember()) {
            throw obstacle(
                    "That party's snapshot does not fit in this party's memory.",
                    "Start it with more "
                            + (own.capacity().isOnGpu() && matrixBytes > own.gpuBytes() ? "GPU memory." : "--memory."));
        }
        RejoinRules.requireDisk(matrixBytes, folder.roomAt(folder.unverified()));
    }

    private void run(JoinedSnapshot snapshot, RejoinRules rules, Loss loss, long head)
            throws IOException, InterruptedException {
        if (!download.run(() -> snapshot.fetch("--max-wait=" + MAX_WAIT_MINUTES))) {
            return;
        }
        try {
            Manifest offered = SnapshotDirectory.open(snapshot.fetched()).manifest();
            rules.requireOwnSchedule(offered);
            RejoinRules.requireRecent(offered, loss, head);
            requireRoom(offered.matrixBytes(), folder.read());
            servers.stop();
            snapshot.verify().ifPresent(why -> {
                throw snapshot.refusal(why)
                        .advising("Tell the other operator. The party keeps its data, and tries again later.");
            });
        } catch (MorphogenException e) {
            // A block that the execution client lacks must not be offered to it for ever either.
            if (e.reason() == FailureReason.SNAPSHOT_INVALID || e.reason() == FailureReason.SETTINGS_INVALID) {
                WorkFolder.remove(folder.unverified());
            }
            throw e;
        }
        DurableFile.move(snapshot.fetched(), folder.rejoined());
    }

    private static MorphogenException obstacle(String cause, String remedy) {
        return FailureReason.UNAVAILABLE.because(cause).advising(remedy);
    }
}
