package org.morphogen.party.recovery;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.status.Loss;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** Runs {@link Healing} and the exchange of tokens beside a party's servers. Thread-safe. */
public final class SelfHealing implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration BETWEEN_OFFERS = Duration.ofMinutes(1);
    private static final int STEPS_BETWEEN_WARNINGS = 150;

    private final PartyOptions options;
    private final PartyFolder folder;
    private final PartyServers servers;
    private final Machines machines;
    private final PartyProgress progress;
    private final AdminRemedies remedies;
    private final Download download;
    private final ServerData data;
    private final Healing healing;
    private final ClosingStack tasks = new ClosingStack(_ -> {});

    /** Holds nothing, so that no step acts on a status from before its own remedy. */
    private final BlockingQueue<Optional<PartyStatus>> statuses = new SynchronousQueue<>();

    private volatile boolean hasRestartLoop;
    private final AtomicInteger failedSteps = new AtomicInteger();
    /** The cluster and the generation whose manifests were last checked. */
    private String repaired = "";

    private long offerNanos = System.nanoTime();

    public SelfHealing(
            PartyOptions options,
            SnapshotCommands commands,
            PartyServers servers,
            Machines machines,
            PartyProgress progress,
            MeterRegistry metrics) {
        this.options = options;
        this.folder = commands.folder();
        this.servers = servers;
        this.machines = machines;
        this.progress = progress;
        this.data = new ServerData(folder);
        this.download = new Download(commands, data, progress);
        this.remedies = new AdminRemedies(machines, new ManifestRepair(folder, progress::say), progress);
        Rejoin rejoin = new Rejoin(options, commands, servers, download, progress, metrics);
        this.healing = new Healing(
                remedies,
                new WaysBack(remedies, rejoin, download, data, commands, servers, progress)::list,
                progress::warnOnce,
                MonotonicClock.SYSTEM);
    }

    public void start() {
        tasks.add(PeriodicTask.start("healing", MonotonicClock.SYSTEM, INTERVAL, this::step));
        if (options.other().isPresent() && !options.noRejoin()) {
            TokenExchange exchange = new TokenExchange(options, folder);
            if (Files.exists(folder.paired()) && exchange.tokens().isEmpty()) {
                progress.warnOnce("The party lacks the other's join token, so it could not rejoin after a loss. Tokens"
                        + " are exchanged once either party is started with --token-file and a copy of the other's"
                        + " join-token file.");
            }
            tasks.add(PeriodicTask.start("tokens", MonotonicClock.SYSTEM, INTERVAL, () -> {
                if (machines.isInStep()) {
                    exchange.sendIfDue();
                }
            }));
        }
    }

    /** Takes the status of a party that has served, and never waits for a rejoin. */
    public void observe(Optional<PartyStatus> status) {
        Optional<String> failing =
                servers.loops().observe(status.filter(SelfHealing::answers).isPresent());
        hasRestartLoop = failing.isPresent();
        failing.ifPresent(server -> progress.warnOnce("The " + server + " keeps failing, and restarts do not help. See "
                + folder.logs().resolve(server + ".log") + "."));
        if (data.haveRowsTurnedUp()) {
            download.abort();
        } else if (status.filter(SelfHealing::isWell).isPresent()) {
            download.cancel();
        } else if (download.isRunning()
                && status.flatMap(Loss::of).equals(Optional.of(Loss.RECORDS))
                && remedies.isNodeReady()) {
            // The node had a problem while it loaded, and has overcome it.
            try {
                remedies.adopt();
                download.cancel();
            } catch (MorphogenException e) {
                progress.warnOnce(String.valueOf(e.getMessage()));
            }
        }
        var _ = statuses.offer(status.filter(_ -> !folder.isFull()));
    }

    /** Adds what the coordinator does not know. */
    public PartyHealth complete(PartyHealth health) {
        return servers.areStopped()
                ? PartyHealth.down(failedSteps.get() > 0 ? PartyHealth.Code.CANNOT_HEAL : PartyHealth.Code.REJOINING)
                : health.with(PartyHealth.Code.CANNOT_HEAL, healing.isBlocked() || hasRestartLoop);
    }

    public boolean hasStoppedServers() {
        return servers.areStopped();
    }

    private static boolean isWell(PartyStatus status) {
        return answers(status)
                && Loss.of(status).isEmpty()
                && status.getView().getServing().getStalled().isEmpty();
    }

    private static boolean answers(PartyStatus status) {
        return !status.getLeaderId().isEmpty()
                && status.getView().hasServing()
                && status.getCondition().getSilentCount() == 0;
    }

    private void step() throws InterruptedException {
        Optional<PartyStatus> status = statuses.take();
        try {
            if (data.haveRowsTurnedUp()) {
                servers.stop();
                status = Optional.empty();
            } else if (data.noteDisk()) {
                status = Optional.empty();
            }
            data.makeRoom();
            if (status.filter(machines::isOwn).isPresent()) {
                repairManifests(status.orElseThrow());
            }
            if (status.filter(now -> !isWell(now) || folder.member().isMember()).isPresent() && restartFailedNode()) {
                // It is of the old process.
                status = Optional.empty();
            }
            heal(status);
            if (servers.areStopped()) {
                if (failedSteps.get() == 0) {
                    progress.phase("Starting the servers again.");
                }
                servers.start(() -> data.settle(progress::say));
            } else if (status.filter(SelfHealing::isWell).isPresent()) {
                tidy(status.orElseThrow());
            }
            failedSteps.set(0);
        } catch (IOException | UncheckedIOException e) {
            noteFailure("The party cannot access its files: " + e + ".");
        } catch (MorphogenException e) {
            noteFailure(e.explain());
        }
    }

    private void heal(Optional<PartyStatus> status) throws IOException, InterruptedException {
        Optional<String> offered = data.offered();
        if (offered.isEmpty()) {
            healing.step(status.filter(machines::heals));
        } else if (status.filter(SelfHealing::isWell).isPresent()) {
            data.withdrawOffer();
        } else if (status.filter(machines::heals).isPresent()
                && System.nanoTime() - offerNanos >= 0
                && remedies.hasNodeLoaded()) {
            // The snapshot has taken hours to fetch, so a failure keeps it for the next attempt.
            offerNanos = System.nanoTime() + BETWEEN_OFFERS.toNanos();
            if (Files.exists(folder.snapshots().resolve(offered.get()))) {
                remedies.recover(offered.get());
            }
            data.withdrawOffer();
        }
    }

    /** A start is tried at every step, and each failure may name another file. So the cause is told only every few minutes. */
    private void noteFailure(String problem) {
        if (failedSteps.getAndIncrement() % STEPS_BETWEEN_WARNINGS == 0 || !servers.areStopped()) {
            progress.warnOnce(problem);
        }
    }

    private void repairManifests(PartyStatus status) throws IOException {
        if (folder.member().isMember() && !servers.hasRowsOf(status.getReloadableSnapshot())) {
            // A manifest alone keeps the coordinator from copying the snapshot, so it is only for a leader that can get
            // no more.
            if (!machines.heals(status) && machines.othersHaveSnapshot()) {
                remedies.manifests().dropStub(status.getReloadableSnapshot());
            }
            if (!machines.heals(status) || machines.othersHaveSnapshot()) {
                return;
            }
        }
        String served = status.getView().getClusterId() + " "
                + status.getView().getServing().getGeneration();
        if ((!isWell(status) || !served.equals(repaired)) && remedies.repairManifests()) {
            repaired = served;
        }
    }

    private void tidy(PartyStatus status) throws IOException {
        if (status.getCondition().hasCommonBlock()) {
            WorkFolder.remove(folder.unverified());
        }
        if (!status.hasStaged() && status.getCondition().getCatchUpsCount() == 0) {
            data.dropWhatIsAside();
        }
    }

    /** Only a new process can use a GPU again, or a disk that was mounted late. It loads the rows from disk. */
    private boolean restartFailedNode() throws InterruptedException {
        Optional<String> fault = remedies.nodeFault();
        // Rows that a remedy has passed over need new records first, which the next step sees to.
        if (fault.isPresent() && !data.haveRowsTurnedUp()) {
            progress.say("warning: The party is restarting its node, which reports: " + fault.get());
            servers.restartNode();
            // The coordinator may still have the old process's report.
            Thread.sleep(Healing.CONFIRMATION);
        }
        return fault.isPresent();
    }

    @Override
    public void close() {
        tasks.close();
    }
}
