package org.morphogen.party.setup;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetViewRequest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.Limits;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.TrustSettings;

/** The way in which a new party gets its snapshot. Every step resumes where an earlier run has stopped. */
public interface FirstSnapshot {
    /** What is known before the long work: this party's number, and about how large the snapshot is. */
    record Forecast(int party, long rowBytes) {}

    /** Fails with SETTINGS_INVALID if the options name no source, or a file that cannot be read. */
    static FirstSnapshot of(PartyOptions options, SnapshotCommands commands, PartyProgress progress) {
        Optional<URI> client = options.executionClients().stream().findFirst();
        if (options.state().isPresent()) {
            options.other()
                    .filter(FirstSnapshot::serves)
                    .ifPresent(other -> progress.warnOnce(other
                            + " is already serving, and a new build would probably differ from its snapshot. If"
                            + " this party has lost its folder, stop it and use --join "
                            + other + " --token-file FILE instead of --state and --other."));
            return new BuiltSnapshot(readable("--state", options.state().get()), client, commands, progress);
        }
        PartyName first = options.join()
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID
                        .because("There is no party in " + commands.folder().root() + " yet.")
                        .advising("Build the first of two with --state, join one with --join, or correct --folder."));
        Path token = options.tokenFile()
                .orElseThrow(() -> FailureReason.SETTINGS_INVALID
                        .because("--join needs --token-file.")
                        .advising("Ask the other operator for the join-token file in their party's folder."));
        return new JoinedSnapshot(first, readable("--token-file", token), client, commands, progress);
    }

    private static boolean serves(PartyName party) {
        return party.endpoints().stream().anyMatch(host -> serves(host, party.trust()));
    }

    private static boolean serves(Endpoint host, TrustSettings trust) {
        ManagedChannel channel = GrpcChannels.channel(host, trust, Runnable::run);
        try {
            return ClusterViewServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Limits.UNARY_DEADLINE)
                    .get(GetViewRequest.getDefaultInstance())
                    .hasServing();
        } catch (StatusRuntimeException _) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private static Path readable(String option, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw FailureReason.SETTINGS_INVALID
                    .because(option + ": " + file.toAbsolutePath() + " is not a file that this user can read.")
                    .advising("Correct the path or the file's permissions.");
        }
        return file;
    }

    /** Makes the checks that take minutes at most. */
    Forecast forecast() throws IOException, InterruptedException;

    /** Creates {@link PartyFolder#firstSnapshot}, which exists only once it is complete and verified. */
    void make() throws IOException, InterruptedException;
}
