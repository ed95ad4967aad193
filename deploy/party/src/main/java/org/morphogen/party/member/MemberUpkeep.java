package org.morphogen.party.member;

import com.google.common.collect.EvictingQueue;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.DrainRequest;
import org.morphogen.protocol.v1.Greeting;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Takes the steps that the roster calls for on this machine. Each can be repeated, and by several members. For one thread. */
final class MemberUpkeep {

    /** How long a server may lack what another machine's has, before it is restarted. */
    private static final Duration STUCK = Duration.ofMinutes(1);

    private static final Duration BETWEEN_RENEWAL_CHECKS = Duration.ofSeconds(10);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final LocalMember local;
    private final MemberFiles files;
    private final LocalServers servers;
    private final Consumer<String> warnings;
    private final MonotonicClock clock;

    /** Each drain enters the audit log, and a node that is away never shows that it is drained. */
    private final Queue<String> drained = EvictingQueue.create(Roster.MAX_NUMBER);

    private Optional<UnaryOperator<Roster>> ownChanges;
    private long renewalNanos;
    private long quorumNanos;
    private long snapshotNanos;

    MemberUpkeep(
            LocalMember local,
            MemberFiles files,
            LocalServers servers,
            UnaryOperator<Roster> ownChanges,
            Consumer<String> warnings,
            MonotonicClock clock) {
        this.local = local;
        this.files = files;
        this.servers = servers;
        this.ownChanges = Optional.of(ownChanges);
        this.warnings = warnings;
        this.clock = clock;
        this.renewalNanos = clock.nanos();
        this.quorumNanos = renewalNanos;
        this.snapshotNanos = renewalNanos;
    }

    /** No part may wait for another, since each has failures of its own. */
    void step() throws InterruptedException {
        attempt(this::renewCertificate);
        attempt(this::keepRoster);
        attempt(this::keepServers);
        attempt(this::drain);
    }

    private interface Part {
        void run() throws IOException, InterruptedException;
    }

    private void attempt(Part part) throws InterruptedException {
        try {
            part.run();
        } catch (IOException e) {
            warnings.accept("The member cannot access its files: " + e + ".");
        } catch (MorphogenException e) {
            // The party's status tells of a ZooKeeper or a leader that is away.
            if (e.reason() == FailureReason.STORAGE_FAILED || e.reason() == FailureReason.SETTINGS_INVALID) {
                warnings.accept(e.explain());
            }
        }
    }

    private void renewCertificate() {
        if (hasPassed(BETWEEN_RENEWAL_CHECKS, renewalNanos)) {
            renewalNanos = clock.nanos();
            files.member().renewIfDue(local.self(), Instant.now());
        }
    }

    private void keepRoster() throws IOException {
        if (!local.synchronize()) {
            return;
        }
        ownChanges.ifPresent(change ->
                local.update(roster -> change.apply(roster).edit(local.self(), entry -> {
                    if (entry.getState() == Member.State.ENROLLED) {
                        entry.setState(Member.State.ACTIVE);
                    }
                })));
        ownChanges = Optional.empty();
        Observation party = local.observation();
        var _ = local.update(new Removals(party)::step);
        party.status()
                .filter(status -> status.getView().hasServing() && party.leads(local.self()))
                .ifPresent(_ -> local.update(roster -> roster.edit(next -> next.setPublished(true)
                        .setRowBytes(servers.servedBytes().orElse(next.getRowBytes())))));
    }

    private void keepServers() throws IOException, InterruptedException {
        Observation party = local.observation();
        Member self = local.self();
        if (!party.roster().has(self)) {
            return;
        }
        boolean othersHaveQuorum = party.greetings().values().stream().anyMatch(Greeting::getHasQuorum);
        if (local.greeting().getHasQuorum() || !othersHaveQuorum) {
            quorumNanos = clock.nanos();
        }
        if (new Removals(party).isTurnToRestart(self) || local.runsOldEnsemble() || hasPassed(STUCK, quorumNanos)) {
            quorumNanos = clock.nanos();
            servers.restartZooKeeper(() -> {});
        }
        if (runsCoordinator(party.roster())) {
            servers.startCoordinator();
        }
        // A leader without the snapshot applies no blocks, and at mainnet's size its copy takes long.
        if (!party.leads(self)
                || party.hasSnapshot(self)
                || party.roster().members().stream().noneMatch(party::hasSnapshot)) {
            snapshotNanos = clock.nanos();
        } else if (hasPassed(STUCK, snapshotNanos)) {
            snapshotNanos = clock.nanos();
            servers.restartCoordinator();
        }
    }

    /** Until the first publication, only the machine that has the snapshot may lead. */
    private boolean runsCoordinator(Roster roster) {
        int own = local.self().getNumber();
        return roster.record().getPublished()
                ? roster.coordinators().stream().anyMatch(machine -> machine.getNumber() == own)
                        || roster.members().stream()
                                .limit(Roster.COORDINATORS)
                                .anyMatch(machine -> machine.getNumber() == own && Roster.isLeaving(machine))
                : roster.members().getFirst().getNumber() == own;
    }

    /** Others take over from a drained node at once, and from one that is merely away only after {@code healAfter}. */
    private void drain() {
        Observation party = local.observation();
        if (!party.leads(local.self())) {
            return;
        }
        Stream.concat(
                        party.roster().members().stream().filter(Roster::isLeaving),
                        party.roster().record().getRemovedList().stream())
                .flatMap(machine -> party.node(machine).stream())
                .filter(node -> node.getState() != NodeInfo.State.DRAINING && node.getState() != NodeInfo.State.DRAINED)
                .filter(node -> !drained.contains(term(party) + " " + node.getNodeId()))
                .forEach(node -> {
                    AdminSettings admin = local.admin();
                    var _ = new AdminClient(admin.coordinators(), admin.tls(), CALL_TIMEOUT)
                            .askLeader(leader -> leader.drain(DrainRequest.newBuilder()
                                    .setNodeId(node.getNodeId())
                                    .build()));
                    drained.add(term(party) + " " + node.getNodeId());
                });
    }

    private static String term(Observation party) {
        return party.status()
                .map(now -> now.getView().getClusterId() + " " + now.getTerm())
                .orElse("");
    }

    private boolean hasPassed(Duration period, long sinceNanos) {
        return clock.nanos() - sinceNanos >= period.toNanos();
    }
}
