package org.morphogen.coordinator;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.morphogen.coordinator.admin.PartyStateReader;
import org.morphogen.coordinator.backup.BackupFetch;
import org.morphogen.coordinator.backup.Backups;
import org.morphogen.coordinator.comparison.ReplicaAuditor;
import org.morphogen.coordinator.condition.MaintenanceState;
import org.morphogen.coordinator.generation.GenerationControl;
import org.morphogen.coordinator.renewal.Renewal;
import org.morphogen.coordinator.renewal.RenewalContext;
import org.morphogen.coordinator.saving.SnapshotSaver;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.transfer.MissingSnapshots;
import org.morphogen.coordinator.transfer.SnapshotLibrary;
import org.morphogen.server.lifecycle.ClosingStack;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;

/**
 * What a coordinator does to keep its party alive, beside blocks and placement: it renews generations, makes backups,
 * compares rows, and takes snapshots that it lacks. Thread-safe.
 */
final class Maintenance implements AutoCloseable {
    /** No other block takes a block's place once a quarter of the window has followed. */
    private static final int SETTLED_PART = 4;

    private final CoordinatorSettings settings;
    private final PartyStateReader state;
    private final SnapshotLibrary library;
    private final Supplier<Optional<GenerationControl>> control;
    private final SnapshotSaver saver;
    private final Renewal renewal;
    private final ReplicaAuditor comparison;
    private final MissingSnapshots missing;
    private final Optional<Backups> backups;

    /**
     * Creates an object that does nothing until {@link #start}.
     *
     * @param control returns what carries out changes while this coordinator leads; empty while it does not
     */
    Maintenance(
            CoordinatorSettings settings,
            PartyStateReader state,
            SnapshotLibrary library,
            Supplier<Optional<GenerationControl>> control,
            MeterRegistry registry) {
        this.settings = settings;
        this.state = state;
        this.library = library;
        this.control = control;
        this.saver = new SnapshotSaver(
                settings.party(),
                () -> state.leaders().term(),
                state.watch()::link,
                library,
                settings.snapshots().resolve(".saving-%d-%s".formatted(settings.party(), settings.coordinatorId())));
        saver.removeLeftovers();
        this.renewal = new Renewal(renewalContext(), settings.snapshots());
        this.comparison = new ReplicaAuditor(
                settings.party(),
                state.view(),
                state.watch(),
                library,
                state.otherParty(),
                () -> control.get().map(leading -> leading.term().number()).orElse(0L),
                registry);
        this.missing = missingSnapshots();
        this.backups = backups();
        backups.ifPresent(made -> made.measure(registry));
    }

    private RenewalContext renewalContext() {
        boolean followsChain = settings.chain().isFollowed();
        return new RenewalContext(
                settings.coordinatorId(),
                () -> state.view().known().filter(_ -> state.mirror().filled()),
                state::isRetired,
                state::renewAt,
                followsChain,
                followsChain ? settings.windowEpochs() / SETTLED_PART : 0,
                // Without a look at the other party, the old generation could end before that party has the next one.
                followsChain && settings.otherParty().isPresent(),
                library,
                saver,
                state::notLeader,
                control);
    }

    private MissingSnapshots missingSnapshots() {
        return new MissingSnapshots(
                library,
                () -> state.wanted().stream()
                        .map(generation -> new MissingSnapshots.Served(generation.snapshot(), generation.digest()))
                        .toList(),
                () -> state.membership().coordinators().values().stream()
                        .filter(one -> !one.coordinatorId().equals(settings.coordinatorId()))
                        .map(one -> Endpoint.parse(one.endpoint()))
                        .toList(),
                other -> GrpcChannels.channel(other, settings.tls(), Thread::startVirtualThread));
    }

    private Optional<Backups> backups() {
        return settings.backups()
                .map(where -> new Backups(
                        settings.quietHours().isPresent() ? where.withinHours() : where,
                        SnapshotStore.at(where.to()),
                        new Backups.Source(
                                settings.party(),
                                state.view()::known,
                                () -> control.get().isPresent(),
                                settings::isQuiet,
                                (serving, target, cancelled) -> {
                                    var _ = saver.save(serving, serving.getHead(), target, _ -> {}, cancelled);
                                }),
                        InstantSource.system(),
                        RandomGenerator.getDefault()));
    }

    /** Returns what brings backups back; empty if there are none. */
    Optional<BackupFetch> backupFetch() {
        return settings.backups()
                .map(where -> new BackupFetch(
                        where.to(), SnapshotStore.at(where.to()), Backups.prefix(settings.party()), library));
    }

    SnapshotSaver saver() {
        return saver;
    }

    Renewal renewal() {
        return renewal;
    }

    /** Returns how far all of it is. */
    MaintenanceState state() {
        return new MaintenanceState(
                renewal.status(), backups.map(Backups::problem).orElse(""), comparison.differences());
    }

    void start() {
        missing.start();
        renewal.start();
        comparison.start(settings.compareEvery());
        backups.ifPresent(Backups::start);
    }

    @Override
    public void close() {
        try (ClosingStack parts = new ClosingStack(_ -> {})) {
            parts.add(renewal);
            parts.add(comparison);
            parts.add(missing);
            backups.ifPresent(parts::add);
        }
    }
}
