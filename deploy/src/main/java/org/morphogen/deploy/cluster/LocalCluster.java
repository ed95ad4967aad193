package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.party.process.FreePorts;
import org.morphogen.transport.Endpoint;

/**
 * Two complete parties on this machine, for demos, tests and benchmarks. Closing the cluster ends all its processes,
 * and so does the end of this JVM. Their files remain; the code that created the folder removes it.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final ClusterPlan plan;
    private final FreePorts ports = new FreePorts();
    private final List<LocalParty> parties;
    private final Thread closer = new Thread(this::endProcesses, "end-processes");

    /** Creates the folders and settings of both parties; starts nothing yet. */
    public LocalCluster(ClusterPlan plan) {
        this.plan = plan;
        this.parties = List.of(new LocalParty(plan, 0, ports), new LocalParty(plan, 1, ports));
        writeClientSettings();
        Runtime.getRuntime().addShutdownHook(closer);
    }

    /** Starts all processes of both parties, without waiting until they are ready. */
    public void launch() {
        parties.forEach(LocalParty::start);
    }

    /**
     * Starts all processes except the coordinators. Call {@link #launchCoordinators} once the coordinators' settings
     * are complete.
     */
    public void launchAllButCoordinators() {
        parties.forEach(LocalParty::startAllButCoordinator);
    }

    /** Starts the coordinators of both parties, without waiting until they are ready. */
    public void launchCoordinators() {
        parties.forEach(LocalParty::startCoordinator);
    }

    /** Waits until each coordinator sees all shard nodes of its party; fails if a process ends before. */
    public void awaitNodes() {
        for (LocalParty party : parties) {
            try (PartyAdminClient admin = new PartyAdminClient(party)) {
                admin.awaitNodes(plan.nodesPerParty(), START_TIMEOUT);
            }
        }
    }

    /** Returns party 0 or 1. */
    public LocalParty party(int number) {
        return parties.get(number);
    }

    /** Returns a free loopback endpoint that no process of the cluster uses. */
    public Endpoint freeEndpoint() {
        return ports.next();
    }

    public Path clientSettings() {
        return plan.folder().resolve("client.yaml");
    }

    /** Returns all running processes of both parties. */
    public List<ChildProcess> processes() {
        return parties.stream().flatMap(party -> party.processes().stream()).toList();
    }

    /** Ends all processes of both parties and waits until they have exited. */
    @Override
    public void close() {
        endProcesses();
        ports.close();
        try {
            Runtime.getRuntime().removeShutdownHook(closer);
        } catch (IllegalStateException ignored) {
            // A shutdown hook cannot be removed once the JVM is shutting down. That does no harm: the processes have
            // ended.
        }
    }

    private void endProcesses() {
        List<ChildProcess> all = processes();
        all.forEach(ChildProcess::requestStop);
        all.forEach(ChildProcess::stop);
    }

    /**
     * Writes the settings file for clients. They share this machine's processors with both parties, so they get more time
     * to connect than a client has by default.
     */
    private void writeClientSettings() {
        String settings = """
                party0:
                  coordinators: ["%s"]
                party1:
                  coordinators: ["%s"]
                connectTimeout: 2min
                """.formatted(party(0).coordinator(), party(1).coordinator());
        try {
            Files.writeString(clientSettings(), settings);
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write " + clientSettings() + ".")
                    .causedBy(e);
        }
    }
}
