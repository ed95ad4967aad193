package org.morphogen.party.member;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.DrainRequest;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Takes the steps that {@link MemberPolicy} decides. Each can be repeated, and by several members. For one thread. */
final class MemberUpkeep {

    private static final Duration BETWEEN_RENEWAL_CHECKS = Duration.ofSeconds(10);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final LocalMember local;
    private final MemberFiles files;
    private final LocalServers servers;
    private final Consumer<String> warnings;
    private final MonotonicClock clock;

    private Optional<UnaryOperator<Roster>> ownChanges;
    private long renewalNanos;
    private MemberPolicy policy;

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
        this.policy = new MemberPolicy(local.self(), renewalNanos, List.of());
    }

    /** No part may wait for another, since each has failures of its own. */
    void step() throws InterruptedException {
        attempt(this::renewCertificate);
        attempt(local::learn);
        attempt(this::keepZooKeeper);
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
        if (clock.nanos() - renewalNanos >= BETWEEN_RENEWAL_CHECKS.toNanos()) {
            renewalNanos = clock.nanos();
            files.member().renewIfDue(local.self(), Instant.now());
        }
    }

    private void keepZooKeeper() throws IOException, InterruptedException {
        if (local.roster().has(local.self())) {
            boolean isTurn = new Removals(local.observation()).isTurnToRestart(local.self());
            local.ensemble().keep(servers, isTurn, clock.nanos(), warnings);
        }
    }

    private void keepRoster() throws IOException {
        if (!local.ensemble().synchronize()) {
            return;
        }
        ownChanges.map(policy::arrival).ifPresent(local::update);
        ownChanges = Optional.empty();
        Observation party = local.observation();
        String token = HexFormat.of().formatHex(MemberToken.newSecret());
        var _ = local.update(roster -> new Removals(party).step(roster, token));
        if (policy.recordsPublication(party)) {
            var _ = local.update(MemberPolicy.publication(servers.servedBytes()));
        }
    }

    private void keepServers() throws IOException, InterruptedException {
        MemberPolicy.Decision decision = policy.next(local.observation(), clock.nanos());
        policy = decision.next();
        for (MemberPolicy.Step step : decision.steps()) {
            switch (step) {
                case START_COORDINATOR -> servers.startCoordinator();
                case RESTART_COORDINATOR -> servers.restartCoordinator();
            }
        }
    }

    private void drain() {
        for (MemberPolicy.Drain drain : policy.drains(local.observation())) {
            AdminSettings admin = local.admin();
            var _ = new AdminClient(admin.coordinators(), admin.tls(), CALL_TIMEOUT)
                    .askLeader(leader -> leader.drain(DrainRequest.newBuilder()
                            .setNodeId(drain.nodeId())
                            .setUndo(drain.undo())
                            .build()));
            policy = policy.after(drain);
            if (drain.undo()) {
                var _ = local.update(MemberPolicy.undrained(drain));
            }
        }
    }
}
