package org.morphogen.party.servers;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Runs {@code morphogen snapshot} in a process of its own, which returns its large heap when it ends. */
public record SnapshotCommands(Supervisor supervisor, PartyFolder folder) {
    public Supervisor.Exit run(Optional<URI> client, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("snapshot"));
        command.addAll(List.of(arguments));
        if (client.isPresent()) {
            // The URL may hold a password, and every user can read a command line.
            command.add("@"
                    + DurableFile.writePrivate(
                            folder.run().resolve("snapshot.args"), "\"--ethereum-node=" + client.get() + "\"\n"));
        }
        // A build may wait for a named pipe for as long as it likes.
        return arguments[0].equals("build")
                ? supervisor.run(command)
                : supervisor.runWatched(command, MonotonicClock.SYSTEM);
    }

    /** Fails with the command's own message unless it has succeeded. */
    public static void requireDone(String step, Supervisor.Exit exit) {
        if (exit.code() != ExitCode.OK) {
            throw (exit.code() == ExitCode.USAGE ? FailureReason.SETTINGS_INVALID : FailureReason.UNAVAILABLE)
                    .because(step + " has stopped: " + exit.error())
                    .advising("Progress is saved; rerun the command to resume.");
        }
    }
}
