package org.morphogen.party.setup;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.otherparty.HostFile;
import org.morphogen.coordinator.cluster.otherparty.HostStore;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.coordinator.cluster.placement.Forecast;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinOffer;
import org.morphogen.coordinator.upkeep.recovery.OwnChain;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.servers.Supervisor;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;

/** A snapshot that is fetched from the other party, and verified against the operator's own execution client. */
record JoinedSnapshot(
        PartyName first, Path token, Optional<URI> client, SnapshotCommands commands, PartyProgress progress)
        implements FirstSnapshot {
    private static final Backoff WAITING = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(10));

    @Override
    public Forecast forecast() throws InterruptedException {
        progress.phase("Asking the other party for its snapshot.");
        JoinOffer offer = awaitOffer();
        client.ifPresent(url -> OwnChain.requireOnChain(first.toString(), offer.block(), url));
        return new Forecast(1 - offer.party(), offer.matrixBytes());
    }

    /** Both operators may start at the same time, and the first party's build takes hours. */
    private JoinOffer awaitOffer() throws InterruptedException {
        String shown = "";
        for (int failures = 1; ; failures++) {
            try (JoinClient other = new JoinClient(hosts(), token)) {
                return other.describe();
            } catch (MorphogenException e) {
                if (!e.reason().isRetryableAtAnotherReplica()) {
                    throw e;
                }
                String why = "Waiting until " + first + " serves: " + e.getMessage();
                if (!why.equals(shown)) {
                    progress.say(why);
                    shown = why;
                }
            }
            Thread.sleep(WAITING.after(failures));
        }
    }

    @Override
    public void make() throws IOException, InterruptedException {
        PartyFolder folder = commands.folder();

        // A service manager starts the party again and again, and a verification takes hours.
        Path verdict = folder.unverified().resolve("refused.txt");
        if (Files.exists(verdict)) {
            throw lastingRefusal(verdict);
        }
        fetch();
        Optional<String> wrong = verify();
        if (wrong.isPresent()) {
            DurableFile.write(verdict, wrong.get().getBytes(StandardCharsets.UTF_8));
            throw lastingRefusal(verdict);
        }
        DurableFile.move(fetched(), folder.firstSnapshot());
    }

    /** They are stored, so that a join which is resumed does not depend on the host that was named. */
    private OtherHosts hosts() {
        HostFile file = HostFile.in(commands.folder().snapshots());
        return OtherHosts.of(first, new HostStore() {
            @Override
            public Optional<OtherPartyRecord> read() {
                return file.read();
            }

            @Override
            public void write(OtherPartyRecord record) {
                // The first version has only what the options say.
                if (record.getVersion() > 0) {
                    file.write(record);
                }
            }
        });
    }

    private Path fetched() {
        return commands.folder().unverified().resolve(PartyFolder.FIRST_SNAPSHOT);
    }

    private void fetch() throws IOException, InterruptedException {
        Files.createDirectories(commands.folder().unverified());
        if (!Files.exists(fetched())) {
            progress.phase("Fetching the snapshot.");
            List<Endpoint> named =
                    hosts().named().stream().limit(PartyName.MAX_HOSTS).toList();
            String[] command = {
                "fetch", new PartyName(named, first.tls()).toString(), "--token-file=" + token, "--out=" + fetched()
            };
            SnapshotCommands.requireDone("The fetch", commands.run(Optional.empty(), command));
        }
    }

    /** Returns what is wrong with the snapshot. Fails if the check could not be made. */
    private Optional<String> verify() throws IOException, InterruptedException {
        progress.phase("Verifying the snapshot.");
        List<String> verify = new ArrayList<>(List.of(
                "verify",
                fetched().toString(),
                "--work=" + Files.createDirectories(commands.folder().scratch())));
        // A trial without a chain has nothing to prove the state root by.
        client.ifPresent(_ -> verify.add("--strict"));
        Supervisor.Exit verified = commands.run(client, verify.toArray(String[]::new));
        if (verified.reportsDamage()) {
            return Optional.of(verified.error());
        }
        SnapshotCommands.requireDone("The verification", verified);
        return Optional.empty();
    }

    private MorphogenException lastingRefusal(Path verdict) throws IOException {
        return FailureReason.SNAPSHOT_INVALID
                .because("The snapshot from " + first + " is forged or damaged and will not be served: "
                        + Files.readString(verdict))
                .advising("Tell the other operator. To fetch it again, delete "
                        + commands.folder().unverified() + ".");
    }
}
