package org.morphogen.party;

import io.micrometer.core.instrument.Gauge;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.GpuRoom;
import org.morphogen.node.NodeSettings;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.machines.MemberStart;
import org.morphogen.party.machines.SeveralMachines;
import org.morphogen.party.member.LocalMember;
import org.morphogen.party.notify.Notifier;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.recovery.EarlierRemedy;
import org.morphogen.party.recovery.SelfHealing;
import org.morphogen.party.servers.PartyServers;
import org.morphogen.party.servers.PartySettings;
import org.morphogen.party.servers.PublicPort;
import org.morphogen.party.servers.SnapshotCommands;
import org.morphogen.party.servers.Supervisor;
import org.morphogen.party.settings.Capacity;
import org.morphogen.party.settings.ChainCheck;
import org.morphogen.party.settings.EnginePlanner;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.party.settings.PartyRecord;
import org.morphogen.party.settings.PrivatePorts.Port;
import org.morphogen.party.setup.FirstSnapshot;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.runtime.metrics.Health;
import org.morphogen.runtime.metrics.MonitoringServer;
import org.morphogen.runtime.metrics.ProcessMetrics;
import org.morphogen.settings.SettingsFile;

/**
 * A whole party as one service. It checks what it needs, gets its snapshot, and runs ZooKeeper, a coordinator and a node
 * behind one public port. What is on disk decides where it goes on, so it may be killed at any time.
 */
public final class Party implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final PartyOptions options;
    private final Path launcher;
    private final PartyFolder folder;
    private final PartyProgress progress;
    private final ProcessMetrics metrics;
    private final ClosingStack parts;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Optional<Notifier> notifier;
    private volatile Optional<Machines> machines = Optional.empty();
    private Optional<MemberStart> membership = Optional.empty();
    private Optional<SelfHealing> healing = Optional.empty();
    private String announcedEngine = "";

    /** The party's number, once it has served and this process holds its folder. Until then, nobody is called. */
    private volatile OptionalInt served = OptionalInt.empty();

    /** Starts nothing yet; fails with SETTINGS_INVALID if the options contradict each other. */
    public Party(PartyOptions options, Path launcher, PrintWriter out) {
        options.check();
        this.options = options;
        this.launcher = launcher;
        this.folder = new PartyFolder(options.folder());
        this.progress = new PartyProgress(options, out);
        this.notifier = notifier();
        this.metrics = new ProcessMetrics(folder.root());
        this.parts = new ClosingStack(e -> progress.say("warning: A part of the party could not be stopped: " + e));
    }

    private Optional<Notifier> notifier() {
        return options.webhook()
                .map(hook -> new Notifier(hook, folder.notified(), progress::warnOnce, InstantSource.system()));
    }

    /** Runs the party until another thread closes it, or until its set-up fails. */
    public void run() throws InterruptedException {
        try {
            folder.repairRecord();
            if (options.writeSettings().isPresent()) {
                writeSettings(options.writeSettings().get());
            } else {
                watch(
                        options.ingressOnly().isPresent()
                                ? startIngress(options.ingressOnly().get())
                                : start());
            }
        } catch (IOException | UncheckedIOException e) {
            notifyOfFailure();
            throw FailureReason.STORAGE_FAILED
                    .because("The party cannot access its files: " + e + ".")
                    .causedBy(e);
        } catch (MorphogenException e) {
            // Stopping the party ends its build or fetch, which is no failure.
            if (closed.getCount() > 0) {
                notifyOfFailure();
                throw e;
            }
        } finally {
            close();
        }
    }

    private void notifyOfFailure() throws InterruptedException {
        if (notifier.isPresent() && served.isPresent() && isOnlyMachine()) {
            notifier.get().startFailed(served.getAsInt());
        }
    }

    private void openFolder() throws IOException {
        parts.add(folder.open());
        noteIfServed();
        parts.add(PeriodicTask.start("notify", MonotonicClock.SYSTEM, POLL_INTERVAL, this::notifyOperator));
    }

    private void notifyOperator() throws InterruptedException {
        Optional<Notifier> operator = notifier;
        if (operator.isEmpty() || closed.getCount() == 0) {
            return;
        }
        if (machines.map(all -> all.notifies(operator.get())).orElseGet(this::isOnlyMachine) && served.isPresent()) {
            operator.get().observe(served.getAsInt(), progress.health());
        } else {
            operator.get().standBy();
        }
    }

    /** Other members report a machine that cannot start, and know whether the party is down. */
    private boolean isOnlyMachine() {
        try {
            return !folder.member().isMember()
                    || folder.member().read().members().equals(List.of(LocalMember.entryOf(folder.member())));
        } catch (IOException | MorphogenException _) {
            return false;
        }
    }

    private void noteIfServed() throws IOException {
        if (served.isEmpty()
                && (Files.exists(folder.paired()) || options.other().isEmpty())
                && folder.read().published()) {
            served = OptionalInt.of(folder.read().party());
        }
    }

    private PublicPort openPorts() {
        PublicPort port = parts.add(PublicPort.open(options, folder, progress));
        port.ingress().measure(metrics.registry());
        Gauge.builder("morphogen.supervisor.ready", () -> progress.isReady() ? 1 : 0)
                .description("1 while lookups work.")
                .register(metrics.registry());
        Health health = new Health(
                List::of,
                () -> progress.isReady()
                        ? List.of()
                        : List.copyOf(progress.health().reasons()));
        options.httpListen()
                .ifPresent(at -> parts.add(MonitoringServer.open(at, at.host(), metrics, health, Map.of())));
        return port;
    }

    private Machines start() throws IOException, InterruptedException {
        Supervisor supervisor = new Supervisor(launcher, folder, progress::say);
        membership = options.hasMembers() ? Optional.of(new MemberStart(options, folder)) : Optional.empty();
        Optional<FirstSnapshot> named = folder.isSetUp()
                        || membership.filter(MemberStart::needsNoSnapshot).isPresent()
                ? Optional.empty()
                : Optional.of(FirstSnapshot.of(options, new SnapshotCommands(supervisor, folder), progress));
        openFolder();
        supervisor.endOrphans();
        // An orphaned build may have finished meanwhile.
        Optional<FirstSnapshot> source = folder.isSetUp() ? Optional.empty() : named;
        PartyRecord last = folder.read();
        if (membership.isPresent()) {
            last = membership.get().prepare(last);
            notifier = notifier();
        }
        if (source.isEmpty()) {
            options.requireSameKind(last);
        }
        progress.say((source.isPresent() ? "Setting up a party in " : "Starting the party in ") + folder.root() + ".");
        WorkFolder.remove(folder.scratch());
        EarlierRemedy.migrate(folder);
        if (source.isEmpty()) {
            awaitRoom();
        }
        options.ports().requireFree(options.listen());
        EnginePlanner engines = checkSettings(last);
        PublicPort port = openPorts();
        // The servers stop before the port does, so that running lookups get their answers.
        parts.add(supervisor);

        String chain = new ChainCheck(options, progress::say).chain(source.isPresent(), last.chain());
        progress.chain(chain);
        obtainCertificate(port);
        if (source.isPresent()) {
            setUp(source.get(), chain, engines);
        }
        // The forecast may have been too small.
        Capacity capacity = plan(
                engines,
                Math.max(
                        folder.snapshotBytes(),
                        membership.map(MemberStart::rowBytes).orElse(0L)));
        if ((capacity.isOnGpu() || last.capacity().isOnGpu()) && membership.isEmpty()) {
            // A party that stays in main memory may run with less than the plan wants.
            capacity.requireMemory(folder.heldBytes());
        }
        folder.write((source.isPresent() ? folder.read() : last).with(chain, capacity));
        return startServers(supervisor, capacity);
    }

    /** Finds mistakes in the settings, and GPUs that are asked for but missing, before any long work. */
    private EnginePlanner checkSettings(PartyRecord last) throws IOException {
        Capacity host = new Capacity(Capacity.memoryBytes(options.memory(), last), 0, folder.diskBytes());
        writeOwnSettings(settings(last.party(), new Capacity(host.memoryBytes(), PartyRecord.NO_ENGINE, 0)));
        NodeSettings node = SettingsFile.load(PartySettings.file(folder.run(), PartySettings.NODE), NodeSettings.class);
        EnginePlanner engines = new EnginePlanner(
                node.engine(),
                options.sets("node.memory") ? OptionalLong.of(node.memory().bytes()) : OptionalLong.empty(),
                last,
                host,
                GpuRoom::measure);
        var _ = engines.plan(0);
        return engines;
    }

    private Capacity plan(EnginePlanner engines, long rowBytes) {
        // A member's node may be given less memory than the state needs.
        EnginePlanner.Plan plan = engines.plan(membership.isPresent() && options.sets("node.memory") ? 0 : rowBytes);
        if (!plan.reason().equals(announcedEngine)) {
            announcedEngine = plan.reason();
            progress.say(announcedEngine);
        }
        return plan.capacity();
    }

    /** Ending instead would call nobody, since a message that cannot be noted would be repeated at every start. */
    private void awaitRoom() throws InterruptedException {
        while (folder.isFull()) {
            progress.warnOnce(PartyWatch.diskFull(folder));
            progress.health(PartyHealth.down(PartyHealth.Code.DISK_FULL));
            if (closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
                throw FailureReason.UNAVAILABLE.because("The party is stopping.");
            }
        }
        progress.health(PartyHealth.down(PartyHealth.Code.STARTING));
    }

    private void obtainCertificate(PublicPort port) {
        port.obtainCertificate();
        progress.say("The front page is at " + (options.isPublic() ? "https://" : "http://")
                + options.name().endpoint() + "/");
    }

    private void setUp(FirstSnapshot source, String chain, EnginePlanner engines)
            throws IOException, InterruptedException {
        if (options.join().isEmpty()) {
            progress.say(
                    "Give " + folder.joinToken() + " to the other operator, who runs 'morphogen party' with --join "
                            + options.name() + " --token-file FILE.");
        }
        FirstSnapshot.Forecast forecast = source.forecast();
        Capacity capacity = plan(engines, forecast.rowBytes());
        require(capacity, forecast.rowBytes());
        warn(capacity, forecast.rowBytes());
        folder.write(new PartyRecord(
                forecast.party(),
                options.join().isPresent(),
                chain,
                capacity.memoryBytes(),
                capacity.gpuBytes(),
                false));
        source.make();
    }

    private Machines startServers(Supervisor supervisor, Capacity capacity) throws IOException, InterruptedException {
        PartyRecord record = folder.read();
        if (!record.published() && membership.map(MemberStart::isFirst).orElse(true)) {
            folder.removeUnfinished();
            require(capacity, folder.snapshotBytes());
            new ChainCheck(options, progress::say).requireRecent(folder.firstSnapshot(), record.joined());
        }
        warn(capacity, folder.snapshotBytes());
        if (options.other().isEmpty()) {
            progress.say(
                    "warning: Without --other, this party cannot tell whether lookups work, and a renewal may drop what the other party still serves.");
        }
        Optional<LocalMember> member =
                membership.isPresent() ? Optional.of(parts.add(membership.get().complete())) : Optional.empty();
        writeOwnSettings(new PartySettings(options, folder, record.party(), capacity, member.map(LocalMember::self)));
        progress.phase("Starting the servers of party " + record.party() + ".");
        PartyServers servers =
                new PartyServers(supervisor, options.ports(), folder, progress, metrics.registry(), member);
        servers.start();
        Optional<SeveralMachines> several =
                member.isPresent() ? Optional.of(startMember(member.get(), servers)) : Optional.empty();
        Machines all = several.isPresent()
                ? several.get()
                : Machines.alone(SettingsFile.load(folder.adminSettings(), AdminSettings.class));
        healing = Optional.of(parts.add(new SelfHealing(options, folder, servers, all, progress, metrics.registry())));
        healing.get().start();
        parts.add(servers, PartyServers::shutDown);
        several.ifPresent(others -> parts.add(others, SeveralMachines::awaitReplicas));
        progress.say("For details: morphogen admin --config " + folder.adminSettings() + " status");
        return all;
    }

    private SeveralMachines startMember(LocalMember member, PartyServers servers) throws IOException {
        boolean needsToken = member.roster().members().size() == 1
                && member.roster().record().getRemovedCount() == 0
                && Files.notExists(folder.memberToken());
        SeveralMachines several = new SeveralMachines(member, folder, progress, needsToken);
        several.writeAdminSettings();
        member.start(servers, membership.orElseThrow().ownChanges(member.self()), progress::warnOnce);
        return several;
    }

    /** A party with members waits for more of them if it lacks memory. */
    private void require(Capacity capacity, long rowBytes) {
        if (membership.isPresent()) {
            capacity.requireDisk(rowBytes);
        } else {
            capacity.require(rowBytes);
        }
    }

    private void warn(Capacity capacity, long rowBytes) {
        if (isOnlyMachine()) {
            capacity.warnings(rowBytes).forEach(progress::warnOnce);
        }
    }

    private PartySettings settings(int party, Capacity capacity) {
        return new PartySettings(options, folder, party, capacity);
    }

    private void writeOwnSettings(PartySettings settings) throws IOException {
        settings.write(folder.run(), "Every start of 'morphogen party' overwrites this file; change it with --set.");
        if (!folder.member().isMember()) {
            settings.writeAdmin(folder.adminSettings());
        }
    }

    private void watch(Machines all) throws IOException, InterruptedException {
        machines = Optional.of(all);
        PartyWatch watch = new PartyWatch(all, folder, progress);
        while (!closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            Optional<PartyStatus> status = watch.poll();
            healing.filter(_ -> watch.hasPublished()).ifPresent(own -> own.observe(status));
            PartyHealth health = status.map(now -> PartyHealth.of(now.getCondition()))
                    .orElse(PartyHealth.down(PartyHealth.Code.COORDINATOR_UNREACHABLE));
            progress.health(all.share(healing.map(own -> own.complete(health))
                    .orElse(health)
                    .with(PartyHealth.Code.DISK_FULL, folder.isFull())));
            noteIfServed();
        }
    }

    private void writeSettings(Path directory) throws IOException {
        PartyRecord record = requirePublished();
        if (Files.exists(directory)) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--write-settings: " + directory + " already exists.")
                    .advising("Choose a new folder.");
        }
        PartySettings settings = settings(record.party(), record.capacity());
        settings.write(Files.createDirectories(directory), "'morphogen check FILE' finds mistakes in this file.");
        settings.writeAdmin(directory.resolve("admin.yaml"));
        settings.writeFurtherNode(directory);
        progress.say("""
                Wrote the settings. Stop the party, and run these in its place:
                  morphogen zookeeper --data %2$s --listen %3$s
                  morphogen coordinator --config %1$s/coordinator.yaml
                  morphogen node --config %1$s/node.yaml
                and your 'morphogen party' command with --ingress-only %1$s/admin.yaml
                %1$s/node-b.yaml is for an additional node.\
                """.formatted(
                directory.toAbsolutePath(), folder.zooKeeper(), options.ports().of(Port.ZOOKEEPER)));
    }

    private Machines startIngress(Path adminSettings) throws IOException {
        AdminSettings admin = SettingsFile.load(adminSettings, AdminSettings.class);
        progress.chain(requirePublished().chain());
        openFolder();
        obtainCertificate(openPorts());
        return Machines.alone(admin);
    }

    private PartyRecord requirePublished() throws IOException {
        PartyRecord record = folder.read();
        if (!record.published()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("No party has served from " + folder.root() + " yet.")
                    .advising("Correct --folder, or first run the party without this option.");
        }
        return record;
    }

    /** Stops the servers, then closes the public port. Any thread may call this. */
    @Override
    public void close() {
        closed.countDown();
        parts.close();
    }
}
