package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.MakeTokenResponse;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.runtime.metrics.Release;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** This machine as a member of its party: its roster, its ZooKeeper, and its port for the others. Thread-safe. */
public final class LocalMember implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MemberFiles files;
    private final Endpoint zooKeeper;
    private final RosterStore store;
    private final Member self;
    private final TlsSettings tls;
    private final Optional<Endpoint> supervisor;
    private final Peers peers;
    private final Ensemble ensemble;
    private final EnsembleFolder ensembleFolder;
    private final String password = HexFormat.of().formatHex(MemberToken.newSecret());
    private final ClosingStack parts = new ClosingStack(_ -> {});
    private final AtomicReference<Greeting> greeting = new AtomicReference<>(
            Greeting.newBuilder().setRelease(Release.VERSION).build());

    private volatile int startedEnsemble;
    private volatile boolean hasServed;
    private volatile Optional<LocalServers> servers = Optional.empty();
    private volatile Optional<EnsembleLayout> layout = Optional.empty();
    private volatile Optional<PartyStatus> status = Optional.empty();
    private volatile List<NodeInfo> nodes = List.of();

    /**
     * Opens a member's folder, and renews its certificate if that is due.
     *
     * @param zooKeeper where this machine's ZooKeeper is to listen for its own servers
     */
    public static LocalMember inFolder(MemberFiles files, Endpoint zooKeeper) throws IOException {
        RosterStore store = new RosterStore(files);
        Member self = entryOf(files.member());
        files.member().renewIfDue(self, Instant.now());
        return new LocalMember(
                files, zooKeeper, store, self, files.member().tls(), Optional.of(MemberPort.SUPERVISOR.of(self)));
    }

    /** Returns the only member of a roster that is on no disk. It has neither a certificate nor a port for others. */
    public static LocalMember onLoopback(MemberFiles files, Endpoint zooKeeper, Roster roster) {
        return new LocalMember(
                files,
                zooKeeper,
                new RosterStore(files, roster),
                roster.members().getFirst(),
                TlsSettings.NONE,
                Optional.empty());
    }

    private LocalMember(
            MemberFiles files,
            Endpoint zooKeeper,
            RosterStore store,
            Member self,
            TlsSettings tls,
            Optional<Endpoint> supervisor) {
        this.files = files;
        this.zooKeeper = zooKeeper;
        this.store = store;
        this.self = self;
        this.tls = tls;
        this.supervisor = supervisor;
        this.ensembleFolder = new EnsembleFolder(files.zooKeeper());
        this.peers = parts.add(new Peers(tls, MonotonicClock.SYSTEM));
        this.ensemble = parts.add(new Ensemble(zooKeeper, password));
    }

    /** Whether further machines can reach this one. Otherwise its servers listen on loopback, and ZooKeeper is standalone. */
    public boolean isOpen() {
        return supervisor.isPresent();
    }

    /** Returns this machine's entry in its roster. Fails with SETTINGS_INVALID if it has been removed. */
    public static Member entryOf(MemberFolder folder) throws IOException {
        Roster roster = folder.read();
        ByteString ca = folder.ca();
        if (Files.exists(folder.removed())
                || roster.record().getRemovedList().stream()
                        .anyMatch(gone -> gone.getCa().equals(ca))) {
            throw removal();
        }
        return roster.withCa(ca).orElseThrow(() -> folder.damaged("files of this machine's CA"));
    }

    private static MorphogenException removal() {
        return FailureReason.SETTINGS_INVALID
                .because("This machine has been removed from its party.")
                .advising(
                        "Its folder is of no further use. To add the machine again, use a new --folder and a new token.");
    }

    /** Makes a party of one machine the first member of itself, or gives its only member another name or address. */
    public static void found(MemberFiles files, Member machine, RosterRecord party) throws IOException {
        boolean isNew = !files.member().isMember();
        Roster before = isNew ? new Roster(party) : files.member().read();
        Member self = machine.toBuilder()
                .setNumber(isNew ? 1 : entryOf(files.member()).getNumber())
                .setCa(files.member().ca())
                .setState(Member.State.ACTIVE)
                .build();
        files.member().issue(self);
        EnsembleFolder zooKeeper = new EnsembleFolder(files.zooKeeper());
        int number = zooKeeper.nextEnsemble(self, before.record().getEnsemble());
        zooKeeper.found(self, number);
        RosterStore.create(
                files,
                before.edit(next -> next.setEnsemble(number)
                        .clearMembers()
                        .addMembers(self)
                        .clearTokens()
                        .setJoinToken(RosterStore.token(files.joinToken()).orElseThrow())));
    }

    /** Fails with SETTINGS_INVALID unless this machine can open a member's ports. */
    public static void requirePorts(Member machine) {
        PortCheck.listen(machine).close();
    }

    /** Writes ZooKeeper's settings. Call it before each start of that server. */
    public synchronized void prepareZooKeeper() throws IOException {
        if (ensembleFolder.needsFounding(roster(), self)) {
            foundWithout(List.of());
        }
        Roster roster = roster();
        files.member().writeBundle(roster);
        ensembleFolder.prepare(roster, self, files.member(), zooKeeper, password);
        startedEnsemble = roster.record().getEnsemble();
        greet(next -> next.setAppliedRemovals(roster.record().getRemovedCount()));
    }

    private synchronized void foundWithout(List<Member> lost) throws IOException {
        Roster next = roster();
        for (Member machine : lost) {
            next = next.without(machine);
        }
        int number = ensembleFolder.nextEnsemble(self, next.record().getEnsemble());
        // The roster comes first: it shuts out the old voters, and tells the next start of a founding that a crash has
        // interrupted.
        store.adopt(next.edit(record -> record.setEnsemble(number))
                .edit(self, entry -> entry.setState(Member.State.ACTIVE)));
        ensembleFolder.found(self, number);
    }

    /** Whether ZooKeeper was started before another machine founded a new ensemble. */
    boolean runsOldEnsemble() {
        return startedEnsemble < roster().record().getEnsemble();
    }

    void refound(List<Member> lost) {
        try {
            servers.orElseThrow().restartZooKeeper(() -> foundWithout(lost));
        } catch (IOException e) {
            throw storageFailure(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("The party is stopping.");
        }
    }

    /**
     * Opens the port for the other members, and begins to keep this machine in step with them.
     *
     * @param ownChanges puts this machine's memory and options into the roster; it is applied once
     */
    public void start(LocalServers local, UnaryOperator<Roster> ownChanges, Consumer<String> warnings)
            throws IOException {
        servers = Optional.of(local);
        Server server = GrpcServers.server(
                        MemberPort.SUPERVISOR.of(self),
                        tls,
                        List.of(new EnrolmentEndpoint(this::roster, this::update, InstantSource.system())),
                        List.of(new MemberEndpoint(this)),
                        Thread::startVirtualThread)
                .start();
        parts.add(server, open -> GrpcServers.stop(open, INTERVAL));
        repeat("greetings", () -> peers.poll(roster(), self));
        publish(this::machines);
        repeat(
                "member-upkeep",
                new MemberUpkeep(this, files, local, ownChanges, warnings, MonotonicClock.SYSTEM)::step);
    }

    /** Starts a member that is not {@link #isOpen open}. Nothing changes its roster, so it has no upkeep. */
    public void startOnLoopback(LocalServers local, UnaryOperator<Roster> ownChanges)
            throws IOException, InterruptedException {
        servers = Optional.of(local);
        store.amend(ownChanges);
        // The coordinator's own setting holds, since an operator may run further nodes by hand.
        publish(() -> machines().toBuilder().clearReplicas().build());
        local.startCoordinator();
    }

    private void publish(Supplier<MachineList> list) {
        String path = new ClusterPaths(roster().record().getParty()).machines(Roster.coordinatorId(self));
        RosterPublisher publisher = parts.add(new RosterPublisher(zooKeeper, path));
        repeat(
                "roster",
                () -> publisher.publish(list.get().toBuilder()
                        .setPublished(hasServed || roster().record().getPublished())
                        .build()));
    }

    private void repeat(String name, PeriodicTask.Step step) {
        parts.add(PeriodicTask.start(name, MonotonicClock.SYSTEM, INTERVAL, step));
    }

    /** Takes what the coordinator has answered. One thread calls this. */
    public void observe(CoordinatorPoll.Answer answer) {
        nodes = answer.nodes();
        status = answer.status();
        if (status.filter(now -> now.getView().hasServing()).isPresent()) {
            hasServed = true;
        }
        greet(next ->
                next.setHasSnapshot(status.filter(now -> now.getCoordinatorId().equals(Roster.coordinatorId(self))
                                && servers.orElseThrow().hasRowsOf(now.getReloadableSnapshot()))
                        .isPresent()));
    }

    /** Takes the newest roster, from ZooKeeper or else from a member, and a step towards its layout. Returns whether there is a quorum. */
    boolean synchronize() throws IOException {
        boolean hasQuorum = ensemble.hasQuorum();
        store.adopt(peers.offers().choose(roster(), hasQuorum));
        if (!hasQuorum || runsOldEnsemble()) {
            layout = Optional.empty();
            return false;
        }
        var _ = update(store.replacedTokens());
        layout = Optional.of(ensemble.reconfigure(roster()));
        return true;
    }

    /** Changes the roster for all members; fails with UNAVAILABLE without a quorum. */
    Roster update(UnaryOperator<Roster> change) {
        Roster result = ensemble.update(roster(), change);
        try {
            store.adopt(result);
        } catch (IOException e) {
            throw storageFailure(e);
        }
        return result;
    }

    private static MorphogenException storageFailure(IOException cause) {
        return FailureReason.STORAGE_FAILED
                .because("The member cannot write its files: " + cause + ".")
                .causedBy(cause);
    }

    /** Fails with UNAVAILABLE without a quorum. */
    public MakeTokenResponse makeToken() {
        MemberToken token = MemberToken.make(roster(), self, Instant.now());
        var _ = update(token::addTo);
        return MakeTokenResponse.newBuilder()
                .setToken(token.text())
                .setName(self.getName())
                .setExpires(token.record().getExpires())
                .setCommand("morphogen party %s --member-of %s --member-token-file member-token"
                        .formatted(
                                self.getName().matches("(localhost|127\\.[\\d.]+):\\d+")
                                        ? "--folder FOLDER --listen 127.0.0.1:PORT"
                                        : "--domain NAME --accept-terms",
                                self.getName()))
                .build();
    }

    /** Fails with SETTINGS_INVALID once this machine has been removed. */
    public void requireMembership() throws IOException {
        if (peers.reportRemoval() || !roster().has(self)) {
            DurableFile.write(files.member().removed(), new byte[0]);
            throw removal();
        }
    }

    public Roster roster() {
        return store.current();
    }

    /** Returns this machine's entry as it was at the start. */
    public Member self() {
        return self;
    }

    public TlsSettings tls() {
        return tls;
    }

    /** Returns how to reach the coordinators: this machine's first, and those that are away last. */
    public AdminSettings admin() {
        Roster roster = roster();
        Stream<Member> leaving =
                roster.members().stream().filter(Roster::isLeaving).filter(this::isPresent);
        List<Endpoint> coordinators = Stream.concat(roster.coordinators().stream(), leaving)
                .sorted(Comparator.comparing((Member machine) -> machine.getNumber() != self.getNumber())
                        .thenComparing(machine -> !isPresent(machine)))
                .map(MemberPort.COORDINATOR::of)
                .toList();
        return new AdminSettings(coordinators, supervisor, tls);
    }

    private boolean isPresent(Member machine) {
        return machine.getNumber() == self.getNumber() || peers.of(machine).isPresent();
    }

    /** Changes what this machine tells the others. */
    public void greet(Consumer<Greeting.Builder> change) {
        greeting.updateAndGet(before -> {
            Greeting.Builder next = before.toBuilder();
            change.accept(next);
            return next.build();
        });
    }

    Greeting greeting() {
        return Objects.requireNonNull(greeting.get()).toBuilder()
                .setHasQuorum(ensemble.hasQuorum())
                .build();
    }

    /** Returns by number what the members that are not away have said, this one included. */
    public SortedMap<Integer, Greeting> greetings() {
        SortedMap<Integer, Greeting> all = new TreeMap<>(Map.of(self.getNumber(), greeting()));
        roster().members().forEach(machine -> peers.of(machine).ifPresent(last -> all.put(machine.getNumber(), last)));
        return all;
    }

    Observation observation() {
        return new Observation(roster(), greetings(), layout, status, nodes);
    }

    public MachineList machines() {
        return new MachineReport(observation()).list();
    }

    /** Whether a stop of this machine now would fail lookups, although other machines that run are about to prevent that. */
    public boolean isAwaitingReplicas() {
        Observation party = observation();
        List<Member> others = party.roster().active().stream()
                .filter(machine -> machine.getNumber() != self.getNumber())
                .toList();
        return party.roster().replicas() > 1
                && others.stream().noneMatch(party::isAway)
                && party.isHeldBy(party.roster().active(), 1)
                && !party.isHeldBy(others, 1);
    }

    @Override
    public void close() {
        parts.close();
    }
}
