package org.morphogen.party.member;

import java.io.IOException;
import java.util.OptionalLong;

/** What a member asks of the servers on its machine. */
public interface LocalServers {

    /** Stops ZooKeeper, runs a step, and starts ZooKeeper again even if that fails. */
    void restartZooKeeper(Step whileStopped) throws IOException, InterruptedException;

    /** Starts the coordinator, unless it runs. */
    void startCoordinator() throws IOException, InterruptedException;

    void restartCoordinator();

    /** Whether the snapshot of this name has chunks, and not only the manifest that healing has restored. */
    boolean hasRowsOf(String snapshot);

    /** Returns the bytes of rows in the newest generation that this machine knows. */
    OptionalLong servedBytes();

    interface Step {
        void run() throws IOException;
    }
}
