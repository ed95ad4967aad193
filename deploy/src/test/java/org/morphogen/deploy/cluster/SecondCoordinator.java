package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import org.morphogen.coordinator.Coordinator;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** A further coordinator of a party, in this JVM, with the first one's settings. */
final class SecondCoordinator implements AutoCloseable {
    private final Endpoint endpoint;
    private final Endpoint web;
    private final CoordinatorSettings settings;
    private Coordinator running;

    SecondCoordinator(RunningCluster cluster, int party) throws IOException {
        LocalParty first = cluster.party(party);
        endpoint = cluster.freeEndpoint();
        web = cluster.freeEndpoint();
        String text = Files.readString(first.coordinatorSettings())
                .replace("coordinatorId: coordinator-" + party, "coordinatorId: second-" + party)
                .replace("listen: " + first.coordinator(), "listen: " + endpoint)
                .replace("listen: " + first.web(), "listen: " + web);
        settings = SettingsFile.load(
                Files.writeString(first.coordinatorSettings().resolveSibling("second.yaml"), text),
                CoordinatorSettings.class);
        running = Coordinator.start(settings);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    Endpoint web() {
        return web;
    }

    /** Returns the term in which it leads; 0 if it does not. */
    long leadingTerm() {
        return running.leadingTerm();
    }

    void stop() {
        running.close();
    }

    void start() {
        running = Coordinator.start(settings);
    }

    @Override
    public void close() {
        stop();
    }
}
