package org.morphogen.coordinator;

import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.coordinator.cluster.otherparty.HostFile;
import org.morphogen.coordinator.cluster.otherparty.HostZnode;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.following.blocks.ServedBlocks;
import org.morphogen.coordinator.generation.ClusterState;
import org.morphogen.coordinator.generation.LeaderTimings;
import org.morphogen.coordinator.health.probe.BlockAge;
import org.morphogen.coordinator.health.probe.BlockAgeWatch;
import org.morphogen.coordinator.health.probe.CertificateWatch;
import org.morphogen.coordinator.health.probe.ClientCalls;
import org.morphogen.coordinator.health.probe.ProbeResults;
import org.morphogen.coordinator.health.probe.Prober;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.runtime.lifecycle.PeriodicTask;
import org.morphogen.transport.PartyDialer;

/** What a coordinator does to see both parties as clients do: it reads the other's view, probes, and dates their block. Thread-safe. */
final class ClientWatch implements AutoCloseable {
    private final ClusterState cluster;
    private final LeaderTimings timings;
    private final OtherPartyWatch otherParty;
    private final Prober prober;
    private final boolean probesOwn;
    private final BlockAgeWatch blockAge;
    private final ClosingStack parts = new ClosingStack(_ -> {});
    private volatile Optional<CoordinatorRegistration> self = Optional.empty();

    /** Creates an object that does nothing until {@link #start}. Fails with SETTINGS_INVALID. */
    ClientWatch(
            CoordinatorSettings settings,
            CuratorFramework client,
            ClusterState cluster,
            SnapshotLibrary library,
            ServedBlocks blocks,
            LeaderTimings timings) {
        this.cluster = cluster;
        this.timings = timings;
        this.probesOwn = settings.probe().parties().include(true);
        this.otherParty = new OtherPartyWatch(
                settings.party(),
                settings.otherParty(),
                List.of(
                        HostFile.in(settings.snapshots()),
                        new HostZnode(
                                client,
                                cluster.paths().root(),
                                settings.otherParty()
                                        .map(OtherPartySettings::coordinators)
                                        .orElse(List.of()))),
                // With a join token, a party renews by itself.
                settings.supervisedBy().isPresent() || settings.joinToken().isPresent(),
                timings.otherPartyTimeout(),
                timings.clock());
        PartyDialer other =
                settings.otherParty().map(OtherPartySettings::newDialer).orElse(PartyDialer.LOOPBACK);
        CertificateWatch certificates =
                new CertificateWatch(settings.party(), settings.snapshots(), InstantSource.system());
        this.prober = new Prober(
                settings.probe().parties(),
                this::sight,
                digest -> library.manifest(digest).manifest(),
                new ClientCalls(settings, settings.probe(), other, certificates),
                timings.clock());
        this.blockAge = new BlockAgeWatch(
                () -> settings.ethereumNode().flatMap(_ -> sight()),
                blocks::headers,
                settings.maxBlockAge(),
                InstantSource.system());
    }

    private Optional<Prober.Sight> sight() {
        Map<String, CoordinatorRegistration> coordinators =
                new LinkedHashMap<>(cluster.membership().coordinators());
        self.ifPresent(own -> coordinators.put(own.coordinatorId(), own));
        return cluster.view()
                .known()
                .filter(ClusterView::hasServing)
                .map(view -> new Prober.Sight(view, otherParty.reach().views(), List.copyOf(coordinators.values())));
    }

    void start(CoordinatorRegistration own) {
        self = Optional.of(own);
        parts.add(PeriodicTask.start("other-party", timings.clock(), timings.pollInterval(), otherParty::poll));
        parts.add(PeriodicTask.start("probes", timings.clock(), timings.tick(), prober::poll));
        parts.add(PeriodicTask.start("block-age", timings.clock(), timings.pollInterval(), blockAge::poll));
    }

    OtherPartyWatch otherParty() {
        return otherParty;
    }

    ProbeResults probes() {
        return prober.results();
    }

    /** Whether clients reach a node. Only the replicas of the generation that they query are probed. */
    boolean reaches(String nodeId) {
        return !probesOwn
                || cluster.view()
                        .known()
                        .filter(view -> probes().reaches(view.getParty(), nodeId))
                        .isPresent();
    }

    BlockAge blockAge() {
        return blockAge.age();
    }

    @Override
    public void close() {
        parts.close();
    }
}
