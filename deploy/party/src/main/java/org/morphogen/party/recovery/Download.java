package org.morphogen.party.recovery;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.status.PartyProgress;

/** The fetch of a snapshot that a remedy needs, which ends early if the party recovers otherwise. Thread-safe. */
final class Download {
    private final SnapshotCommands commands;
    private final ServerData data;
    private final PartyProgress progress;
    private final AtomicBoolean fetching = new AtomicBoolean();

    Download(SnapshotCommands commands, ServerData data, PartyProgress progress) {
        this.data = data;
        this.commands = commands;
        this.progress = progress;
    }

    /** Returns false if the fetch was cancelled. */
    boolean run(WayBack.Work fetch) throws IOException, InterruptedException {
        data.beginRemedy();
        fetching.set(true);
        try {
            fetch.run();
        } catch (IOException | MorphogenException e) {
            if (fetching.getAndSet(false)) {
                throw e;
            }
        }
        boolean isWanted = fetching.getAndSet(false);
        if (!isWanted) {
            progress.say("The party has recovered by itself, and needs no snapshot.");
        }
        return isWanted;
    }

    boolean isRunning() {
        return fetching.get();
    }

    void cancel() {
        if (fetching.getAndSet(false)) {
            commands.stop();
        }
    }

    /** Ends a verification too, for which the servers have stopped. */
    void abort() {
        fetching.set(false);
        commands.stop();
    }
}
