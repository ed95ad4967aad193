package org.morphogen.party;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.node.NodeSettings;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;

/** A party's ZooKeeper, node and coordinator. They stop in the reverse of that order, so that no leader tells wallets of a stall. Thread-safe. */
final class PartyServers {
    private static final String ZOOKEEPER = "zookeeper";

    private final Supervisor supervisor;
    private final PrivatePorts ports;
    private final PartyFolder folder;
    private final PartyProgress progress;
    private final MeterRegistry metrics;
    private final Deque<SupervisedServer> running = new ConcurrentLinkedDeque<>();
    private final RestartLoops loops = new RestartLoops(MonotonicClock.SYSTEM);
    private volatile boolean shutDown;

    PartyServers(
            Supervisor supervisor,
            PrivatePorts ports,
            PartyFolder folder,
            PartyProgress progress,
            MeterRegistry metrics) {
        this.supervisor = supervisor;
        this.ports = ports;
        this.folder = folder;
        this.progress = progress;
        this.metrics = metrics;
    }

    /** Starts all servers or none, on the rejoined snapshot if there is one. */
    synchronized void start() throws IOException, InterruptedException {
        new ServerData(folder).settle(progress::say);
        Path coordinator = PartySettings.file(folder.run(), PartySettings.COORDINATOR);
        Path node = PartySettings.file(folder.run(), PartySettings.NODE);
        Endpoint zooKeeper = ports.of(PrivatePorts.Port.ZOOKEEPER);
        try {
            keepRunning(
                    LivenessProbe.ofZooKeeper(zooKeeper),
                    ZOOKEEPER,
                    "--data=" + folder.zooKeeper(),
                    "--listen=" + zooKeeper);

            keepRunning(
                    probe(SettingsFile.load(node, NodeSettings.class).httpListen()),
                    PartySettings.NODE,
                    "--config=" + node);
            keepRunning(
                    probe(SettingsFile.load(coordinator, CoordinatorSettings.class)
                            .httpListen()),
                    PartySettings.COORDINATOR,
                    "--config=" + coordinator);
        } catch (IOException | RuntimeException e) {
            stop();
            throw e;
        }
    }

    /** An operator may have set a port that is picked at random. */
    private static BooleanSupplier probe(Optional<Endpoint> httpListen) {
        return httpListen
                .filter(at -> at.port() > 0)
                .<BooleanSupplier>map(LivenessProbe::ofHttp)
                .orElse(() -> true);
    }

    private void keepRunning(BooleanSupplier answers, String... arguments) throws IOException, InterruptedException {
        String name = arguments[0];
        Path log = folder.logs().resolve(name + ".log");
        Counter restarts = Counter.builder("morphogen.supervisor.restarts")
                .description("Restarts of a server that exited or hung.")
                .tag("server", name)
                .register(metrics);
        Consumer<Supervisor.Exit> beforeRestart = exit -> {
            restarts.increment();
            // A full disk is reported by itself, and makes sound files look damaged.
            if (!folder.isFull()) {
                loops.noteRestart(name);
                progress.say("warning: Restarting the " + name + ". "
                        + (name.equals(ZOOKEEPER) && exit.reportsDamage() ? setZooKeeperAside() : exit.error())
                        + " See " + log + ".");
            }
        };
        running.push(new SupervisedServer(
                supervisor, List.of(arguments), log, answers, beforeRestart, MonotonicClock.SYSTEM));
        running.getFirst().start();
    }

    private String setZooKeeperAside() {
        Path aside = folder.zooKeeper().resolve("damaged");
        try {
            WorkFolder.remove(aside);
            DurableFile.move(folder.zooKeeper().resolve("version-2"), aside);
            return "Its files are damaged and have been moved to " + aside + ". The party rebuilds the records"
                    + " from its node.";
        } catch (IOException e) {
            return "Its files are damaged, and cannot be moved: " + e + ".";
        }
    }

    void restartNode() {
        supervisor.stop(PartySettings.NODE);
    }

    RestartLoops loops() {
        return loops;
    }

    /** Whether the servers wait to be started again. */
    boolean areStopped() {
        return running.isEmpty() && !shutDown;
    }

    void shutDown() {
        shutDown = true;
        stop();
    }

    synchronized void stop() {
        List<SupervisedServer> stopping = List.copyOf(running);
        running.clear();
        stopping.forEach(SupervisedServer::close);
    }
}
