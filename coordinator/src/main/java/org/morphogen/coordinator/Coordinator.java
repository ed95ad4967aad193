package org.morphogen.coordinator;

import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.coordinator.admin.AdminEndpoint;
import org.morphogen.coordinator.admin.ChangeHistory;
import org.morphogen.coordinator.admin.ChangeRecorder;
import org.morphogen.coordinator.admin.PartyReport;
import org.morphogen.coordinator.admin.PartyStateReader;
import org.morphogen.coordinator.admin.StatusPage;
import org.morphogen.coordinator.condition.ConditionWatch;
import org.morphogen.coordinator.condition.MaintenanceState;
import org.morphogen.coordinator.condition.NewestBlockWatch;
import org.morphogen.coordinator.condition.PartyMetrics;
import org.morphogen.coordinator.condition.RecentBlocks;
import org.morphogen.coordinator.epoch.ChainStepListener;
import org.morphogen.coordinator.generation.GenerationControl;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.coordinator.generation.LeaderTimings;
import org.morphogen.coordinator.leadership.LeaderFinder;
import org.morphogen.coordinator.membership.CoordinatorRegistration;
import org.morphogen.coordinator.membership.Membership;
import org.morphogen.coordinator.membership.NodeAdmission;
import org.morphogen.coordinator.membership.NodeWatch;
import org.morphogen.coordinator.membership.SelfRegistration;
import org.morphogen.coordinator.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.round.NoRounds;
import org.morphogen.coordinator.round.PublicationFolder;
import org.morphogen.coordinator.round.RoundChanges;
import org.morphogen.coordinator.round.RoundContext;
import org.morphogen.coordinator.round.RoundEndpoint;
import org.morphogen.coordinator.round.RoundMetrics;
import org.morphogen.coordinator.round.RoundReader;
import org.morphogen.coordinator.round.RoundSettings;
import org.morphogen.coordinator.transfer.SnapshotEndpoint;
import org.morphogen.coordinator.transfer.SnapshotLibrary;
import org.morphogen.coordinator.transfer.SnapshotParts;
import org.morphogen.coordinator.view.ClusterViewEndpoint;
import org.morphogen.coordinator.view.ServedView;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.grpc.ClientListener;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.lifecycle.ClosingStack;
import org.morphogen.server.metrics.Health;
import org.morphogen.server.metrics.HealthEndpoint;
import org.morphogen.server.metrics.MonitoringPage;
import org.morphogen.server.metrics.MonitoringServer;
import org.morphogen.server.metrics.ProcessMetrics;
import org.morphogen.server.part.PartEndpoint;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyHeader;
import org.morphogen.transport.RoundToken;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running coordinator. It serves the cluster view and snapshot files, answers administrators, and leads its party
 * when elected. It needs only ZooKeeper and the snapshot directory; ZooKeeper may be unreachable at the start and at
 * any later time. Thread-safe.
 */
public final class Coordinator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration NEWEST_BLOCK_INTERVAL = Duration.ofSeconds(5);
    /** New blocks are kept some seconds after they come, so that the party's followers are first. */
    private static final int BLOCK_KEEPING_POLLS = 5;

    private final CoordinatorSettings settings;
    private final LeaderTimings timings;
    private final ClosingStack parts =
            new ClosingStack(e -> LOG.error("A part of the coordinator could not be stopped", e));
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ClusterPaths paths;
    private final CuratorFramework client;
    private final ZooKeeperMirror mirror;
    private final Membership membership;
    private final ServedView view;
    private final NodeWatch watch;
    private final SnapshotLibrary library;
    private final PublicationFolder publications;
    private final OtherPartyWatch otherParty;
    private final PartyStateReader state;
    private final ConditionWatch condition;
    private final BlockArchiving blockKeeping;
    private final Maintenance upkeep;
    private final ProcessMetrics metrics;
    private final Endpoint endpoint;
    private volatile Optional<NewestBlockWatch> newestBlock = Optional.empty();
    private volatile Optional<LeaderWork> leaderWork = Optional.empty();

    private Coordinator(CoordinatorSettings settings, LeaderTimings timings, ChainStepListener steps) {
        this.settings = settings;
        this.timings = timings;
        try {
            this.publications =
                    new PublicationFolder(settings.snapshots().resolve(".rounds-" + settings.coordinatorId()));
            this.paths = new ClusterPaths(settings.party());
            this.client = parts.add(ZooKeeperConnection.open(settings.zookeeper()));
            this.mirror = new ZooKeeperMirror(client, paths);
            this.membership = new Membership(mirror, paths);
            LeaderFinder leaders = new LeaderFinder(mirror, membership, paths);
            this.view = new ServedView(
                    mirror,
                    paths,
                    leaders::term,
                    settings.snapshots().resolve(".last-view-" + settings.party() + "-" + settings.coordinatorId()));
            this.watch = new NodeWatch(
                    membership,
                    () -> Math.max(
                            leaders.term(), leaderWork.map(LeaderWork::term).orElse(0L)),
                    (term, why) -> leaderWork.ifPresent(work -> work.stepDown(term, why)),
                    settings.tls(),
                    this::admission,
                    timings.pollInterval(),
                    timings.pollDeadline());
            this.library = new SnapshotLibrary(settings.snapshots());
            this.otherParty = new OtherPartyWatch(settings.party(), settings.otherParty(), timings.pollInterval());
            this.metrics = new ProcessMetrics(settings.snapshots());
            this.state = new PartyStateReader(
                    settings.coordinatorId(),
                    paths,
                    mirror,
                    membership,
                    leaders,
                    watch,
                    view,
                    client.getZookeeperClient()::isConnected,
                    () -> control().isPresent(),
                    () -> newestBlock.map(NewestBlockWatch::newest).orElse(OptionalLong.empty()),
                    settings.replicas(),
                    settings.admission(),
                    otherParty,
                    this::upkeepState);
            this.upkeep = new Maintenance(settings, state, library, this::control, metrics.registry());
            this.condition = new ConditionWatch(state::observe, InstantSource.system());
            createSnapshotDirectory();
            this.blockKeeping = parts.add(new BlockArchiving(settings, membership));
            List<BindableService> open = openServices();
            Optional<ClientListener> clients = openToClients(open);
            Optional<WebSocketServer> web = openToPages(open);
            Server server = openServer(open);
            this.endpoint = settings.advertise()
                    .orElseGet(() -> new Endpoint(settings.listen().host(), server.getPort()));
            startParts(server, clients, web, steps);
        } catch (RuntimeException | Error e) {
            parts.close();
            throw e;
        }
        LOG.info("Coordinator {} of party {} listens on {}", settings.coordinatorId(), settings.party(), endpoint);
    }

    /**
     * Starts a coordinator. It accepts calls when this method returns. Fails with SETTINGS_INVALID or STORAGE_FAILED,
     * and then releases everything.
     */
    public static Coordinator start(CoordinatorSettings settings) {
        LeaderTimings timings =
                LeaderTimings.standard(settings.retiredGenerationGrace(), settings.loadTimeout(), settings.healAfter());
        return start(settings, timings, ChainStepListener.NONE);
    }

    /**
     * Starts a coordinator with timings of its own, for tests. {@code steps} is notified of each step in applying
     * blocks, so that tests can crash the process there.
     */
    public static Coordinator start(CoordinatorSettings settings, LeaderTimings timings, ChainStepListener steps) {
        return new Coordinator(settings, timings, steps);
    }

    /** Returns the address at which other processes reach this coordinator. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns the leader's term in which this coordinator leads the party; 0 while it does not lead. */
    public long leadingTerm() {
        return control().map(control -> control.term().number()).orElse(0L);
    }

    /** Waits until the coordinator is closed. */
    public void awaitTermination() throws InterruptedException {
        ended.await();
    }

    /** Stops the coordinator: gives up the leadership, ends running calls within seconds, and releases everything. */
    @Override
    public void close() {
        parts.close();
        ended.countDown();
    }

    private Optional<GenerationControl> control() {
        return leaderWork.flatMap(LeaderWork::control);
    }

    private NodeAdmission admission() {
        return state.admission();
    }

    private void createSnapshotDirectory() {
        try {
            Files.createDirectories(settings.snapshots());
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("snapshots: cannot create the directory " + settings.snapshots() + ".")
                    .causedBy(e);
        }
    }

    private List<BindableService> openServices() {
        List<BindableService> open = new ArrayList<>(List.of(
                PartyHeader.withParty(settings.party(), new ClusterViewEndpoint(view)),
                PartyHeader.withParty(settings.party(), new SnapshotEndpoint(library)),
                new HealthEndpoint(health())));
        BindableService rounds = settings.rounds().isOn()
                ? RoundToken.guarding(
                        rounds(), settings.rounds().token(), settings.rounds().readerToken(), RoundEndpoint.READING)
                : NoRounds.service();
        open.add(PartyHeader.withParty(settings.party(), rounds));
        blockKeeping.service().ifPresent(service -> open.add(PartyHeader.withParty(settings.party(), service)));
        return List.copyOf(open);
    }

    private RoundEndpoint rounds() {
        RoundChanges changes = new RoundChanges();
        mirror.onAnyChange(changes::note);
        return new RoundEndpoint(
                roundReader(), changes, () -> leaderWork.flatMap(LeaderWork::rounds), state::notLeader, publications);
    }

    private RoundReader roundReader() {
        return new RoundReader(mirror, paths, watch);
    }

    private Optional<ClientListener> openToClients(List<BindableService> open) {
        return settings.clients().map(door -> {
            ClientListener clients = ClientListener.open(door, open, Thread::startVirtualThread);
            parts.addLast(clients, port -> port.close(SHUTDOWN_TIMEOUT));
            LOG.info("Clients reach this coordinator at {}", clients.endpoint());
            return clients;
        });
    }

    private Optional<WebSocketServer> openToPages(List<BindableService> open) {
        return settings.web().map(door -> {
            WebSocketServer web =
                    WebSocketServer.open(door, settings.clients(), settings.party(), open, Thread::startVirtualThread);
            parts.addLast(web, port -> port.close(SHUTDOWN_TIMEOUT));
            LOG.info("Browsers reach this coordinator at {}", web.endpoint());
            return web;
        });
    }

    private Server openServer(List<BindableService> open) {
        Server server = GrpcServers.server(
                settings.listen(),
                settings.tls(),
                ClientListener.inside(settings.clients(), open),
                List.of(administration(), new PartEndpoint(new SnapshotParts(library), SnapshotParts.MAX_AT_ONCE)),
                Thread::startVirtualThread);
        try {
            server.start();
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("listen: cannot listen on " + settings.listen() + " (" + e.getMessage() + ").")
                    .with("endpoint", settings.listen().toString())
                    .causedBy(e);
        }
        // Calls may still run while everything else closes.
        parts.addLast(server, port -> GrpcServers.stop(port, SHUTDOWN_TIMEOUT));
        return server;
    }

    private BindableService administration() {
        ChangeHistory history = parts.add(new ChangeHistory(client, mirror, paths));
        return ChangeRecorder.recording(
                settings.coordinatorId(),
                history,
                new AdminEndpoint(
                        state,
                        library,
                        this::control,
                        new PartyReport(state, condition),
                        upkeep.saver(),
                        upkeep.renewal(),
                        upkeep.backupFetch(),
                        history));
    }

    /**
     * Starts the parts that work in the background. Adds all of them first, in the reverse of the order in which they
     * close: the leadership ends while nodes and ZooKeeper can still be reached.
     */
    private void startParts(
            Server server, Optional<ClientListener> clients, Optional<WebSocketServer> web, ChainStepListener steps) {
        RecentBlocks blocks = new RecentBlocks(metrics.registry(), steps);
        CoordinatorRegistration self = new CoordinatorRegistration(settings.coordinatorId(), endpoint.toString());
        parts.add(mirror);
        SelfRegistration registration = parts.add(new SelfRegistration(client, paths, self));
        parts.add(otherParty);
        parts.add(watch);
        parts.add(server, Server::shutdown);
        clients.ifPresent(door -> parts.add(door, ClientListener::shutdown));
        web.ifPresent(door -> parts.add(door, WebSocketServer::shutdown));
        LeaderWork work = parts.add(new LeaderWork(leaderContext(self, blocks), roundContext()));
        leaderWork = Optional.of(work);
        openMonitoring(blocks);
        newestBlock = settings.chain().openNodes().map(feed -> parts.add(new NewestBlockWatch(feed)));
        parts.add(condition);
        parts.add(view, ServedView::close);
        parts.add(upkeep);

        otherParty.start();
        view.start();
        mirror.start();
        registration.start();
        watch.start();
        newestBlock.ifPresent(watched -> watched.start(NEWEST_BLOCK_INTERVAL));
        condition.start(timings.pollInterval());
        blockKeeping.start(timings.pollInterval().multipliedBy(BLOCK_KEEPING_POLLS));
        work.start();
        upkeep.start();
    }

    private MaintenanceState upkeepState() {
        return upkeep.state();
    }

    private Optional<RoundContext> roundContext() {
        return Optional.of(settings.rounds())
                .filter(RoundSettings::isOn)
                .map(rounds -> new RoundContext(
                        client,
                        paths,
                        watch,
                        state::mayTake,
                        settings.replicas(),
                        rounds,
                        publications,
                        InstantSource.system()));
    }

    private LeaderContext leaderContext(CoordinatorRegistration self, ChainStepListener steps) {
        return new LeaderContext(
                client,
                paths,
                self,
                membership,
                watch,
                library,
                view,
                otherParty,
                settings.replicas(),
                settings.admission(),
                settings.chain(),
                blockKeeping.sources(),
                settings::isQuiet,
                upkeep.renewal()::isCopying,
                timings,
                steps);
    }

    private void openMonitoring(RecentBlocks blocks) {
        settings.httpListen().ifPresent(listen -> {
            new PartyMetrics(
                    metrics.registry(),
                    condition,
                    state.connected(),
                    state.leads(),
                    () -> state.leaders().term());
            blockKeeping.measure(metrics.registry());
            if (settings.rounds().isOn()) {
                RoundMetrics.register(metrics.registry(), roundReader());
            }
            StatusPage page = new StatusPage(new PartyReport(state, condition), blocks);
            parts.add(MonitoringServer.open(
                    listen, endpoint.host(), metrics, health(), Map.of("/", () -> MonitoringPage.html(page.html()))));
        });
    }

    private Health health() {
        return new Health(List::of, () -> {
            try {
                var _ = view.current();
                return List.of();
            } catch (MorphogenException e) {
                return List.of(e.explain());
            }
        });
    }
}
