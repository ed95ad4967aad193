package org.morphogen.party.recovery;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.acme.AcmeCertificate;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.member.CoordinatorPoll;
import org.morphogen.party.member.LocalMember;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.RecoveryNotice;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** Mends what only this machine can, and tells the operator what its coordinator does to recover. Thread-safe. */
public final class SelfHealing implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** For this long, the coordinator may still have the report of a node's old process. */
    private static final Duration AFTER_RESTART = Duration.ofSeconds(20);

    private final PartyOptions options;
    private final PartyFolder folder;
    private final PartyServers servers;
    private final Machines machines;
    private final CoordinatorPoll poll;
    private final PartyProgress progress;
    private final ManifestRepair manifests;
    private final Counter rejoins;
    private final ClosingStack tasks = new ClosingStack(_ -> {});

    /** Holds nothing, so that no step acts on a status from before its own remedy. */
    private final BlockingQueue<CoordinatorPoll.Answer> statuses = new SynchronousQueue<>();

    private volatile boolean hasRestartLoop;
    private List<RecoveryNotice> told = List.of();

    /** The cluster and the generation whose manifests were last checked. */
    private String repaired = "";

    public SelfHealing(
            PartyOptions options,
            PartyFolder folder,
            PartyServers servers,
            Machines machines,
            CoordinatorPoll poll,
            PartyProgress progress,
            MeterRegistry metrics) {
        this.options = options;
        this.folder = folder;
        this.servers = servers;
        this.machines = machines;
        this.poll = poll;
        this.progress = progress;
        this.manifests = new ManifestRepair(folder, progress::say);
        this.rejoins = Counter.builder("morphogen.supervisor.rejoins")
                .description("Attempts to rejoin the other party.")
                .register(metrics);
    }

    public void start() {
        tasks.add(PeriodicTask.start("healing", MonotonicClock.SYSTEM, INTERVAL, this::step));
        if (machines.member().isOpen()) {
            tasks.add(PeriodicTask.start("hosts", MonotonicClock.SYSTEM, INTERVAL, this::stateHosts));
        }
        if (options.other().isPresent() && !options.noRejoin()) {
            TokenExchange exchange = new TokenExchange(options, folder);
            if (Files.exists(folder.paired()) && exchange.tokens().isEmpty()) {
                progress.warnOnce("The party lacks the other's join token, so it could not rejoin after a loss. Tokens"
                        + " are exchanged once either party is started with --token-file and a copy of the other's"
                        + " join-token file.");
            }
            tasks.add(PeriodicTask.start("tokens", MonotonicClock.SYSTEM, INTERVAL, () -> {
                if (machines.isInStep()) {
                    exchange.sendIfDue(machines.member().roster());
                }
            }));
        }
    }

    private void stateHosts() {
        LocalMember member = machines.member();
        Optional<Path> certificate = options.certificate()
                .or(() -> Optional.of(options)
                        .filter(PartyOptions::isPublic)
                        .map(_ -> AcmeCertificate.fileOf(options.acme(folder))));
        try {
            new OwnHosts(folder.member(), folder.snapshots(), certificate).state(member.roster(), member.self());
        } catch (IOException | MorphogenException e) {
            progress.warnOnce("The party cannot tell the other one which machines it has: " + e.getMessage());
        }
    }

    /** Takes the status of a party that has served, and never waits. One thread calls this. */
    public void observe(CoordinatorPoll.Answer answer) {
        Optional<PartyStatus> status = answer.status();
        Optional<String> failing =
                servers.loops().observe(status.filter(SelfHealing::answers).isPresent());
        hasRestartLoop = failing.isPresent();
        failing.ifPresent(server -> progress.warnOnce("The " + server + " keeps failing, and restarts do not help. See "
                + folder.logs().resolve(server + ".log") + "."));
        servers.loops()
                .recurring()
                .ifPresent(server -> progress.warnOnce("The " + server + " has needed many restarts within a day. See "
                        + folder.logs().resolve(server + ".log") + "."));
        status.filter(machines::isOwn)
                .ifPresent(own -> tell(own.getCondition().getRecovery().getNoticesList()));
        if (status.isPresent() && !folder.isFull()) {
            var _ = statuses.offer(answer);
        }
    }

    private void tell(List<RecoveryNotice> notices) {
        for (RecoveryNotice notice : notices) {
            if (!told.contains(notice)) {
                progress.say(notice.getText());
                rejoins.increment(notice.getRejoins() ? 1 : 0);
            }
        }
        told = notices;
    }

    /** Adds what the coordinator does not know. */
    public PartyHealth complete(PartyHealth health) {
        return health.with(PartyHealth.Code.CANNOT_HEAL, hasRestartLoop)
                .with(
                        PartyHealth.Code.REPAIRS_RECUR,
                        !hasRestartLoop && servers.loops().recurring().isPresent());
    }

    private static boolean isWell(PartyStatus status) {
        return answers(status)
                && !hasLostRecords(status)
                && status.getView().getServing().getStalled().isEmpty();
    }

    private static boolean answers(PartyStatus status) {
        return !status.getLeaderId().isEmpty()
                && status.getView().hasServing()
                && status.getCondition().getSilentCount() == 0;
    }

    private static boolean hasLostRecords(PartyStatus status) {
        return status.getCondition().getProblemsList().stream()
                .anyMatch(problem -> problem.getKind() == Problem.Kind.RECORDS_LOST);
    }

    private void step() throws InterruptedException {
        CoordinatorPoll.Answer answer = statuses.take();
        PartyStatus status = answer.status().orElseThrow();
        try {
            restartFailedNode(answer.nodes());
            if (machines.isOwn(status)) {
                repairManifests(status);
            }
            if (isWell(status) && status.getCondition().hasCommonBlock()) {
                EarlierRemedy.removeLeftovers(folder);
            }
        } catch (IOException | UncheckedIOException e) {
            progress.warnOnce("The party cannot access its files: " + e + ".");
        } catch (MorphogenException _) {
            // The coordinator is away, which the status shows. The next step asks again.
        }
    }

    private void repairManifests(PartyStatus status) throws IOException {
        if (hasLostRecords(status)) {
            manifests.repairWithoutRecords();
        }
        // A manifest alone keeps the coordinator from copying the snapshot, so it is only for a leader that can get no
        // more.
        if (!servers.hasRowsOf(status.getReloadableSnapshot())) {
            if (!machines.heals(status) && machines.othersHaveSnapshot()) {
                manifests.dropStub(status.getReloadableSnapshot());
            }
            if (!machines.heals(status) || machines.othersHaveSnapshot()) {
                return;
            }
        }
        String served = status.getView().getClusterId() + " "
                + status.getView().getServing().getGeneration();
        if (!isWell(status) || !served.equals(repaired)) {
            for (GenerationInfo generation : poll.client()
                    .ask(party -> party.generations(GenerationsRequest.getDefaultInstance()))
                    .getGenerationsList()) {
                if (generation.getState() == GenerationInfo.State.SERVING) {
                    manifests.repair(
                            generation.getSnapshot(), DeltaCodec.snapshotDigest(generation.getSnapshotDigest()));
                }
            }
            repaired = served;
        }
    }

    /** Only a new process can use a GPU again, or a disk that was mounted late. It loads the rows from disk. */
    private void restartFailedNode(List<NodeInfo> nodes) throws InterruptedException {
        Optional<String> fault = nodes.stream()
                .filter(node ->
                        node.getNodeId().equals(machines.nodeId()) && node.getState() == NodeInfo.State.DEGRADED)
                .map(NodeInfo::getFault)
                .filter(text -> !text.isEmpty())
                .findFirst();
        if (fault.isPresent()) {
            progress.say("warning: The party is restarting its node, which reports: " + fault.get());
            servers.restartNode();
            Thread.sleep(AFTER_RESTART);
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
