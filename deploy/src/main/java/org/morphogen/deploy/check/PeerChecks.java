package org.morphogen.deploy.check;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartySettings;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.deploy.check.Finding.Level;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.NodeSettings;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.server.zookeeper.ZooKeeperSettings;
import org.morphogen.server.zookeeper.ZooKeeperTrial;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;

/** Tries ZooKeeper and the other party. Settings are often checked before these run, so silence is only a warning. */
public final class PeerChecks {
    private static final int MAX_CONCURRENT = 8;

    private PeerChecks() {}

    /** Returns a finding for each server that the settings of a node or coordinator name. */
    public static List<Finding> of(Record settings) {
        return switch (settings) {
            case NodeSettings node -> zooKeeper(node.zookeeper(), node.party());
            case CoordinatorSettings coordinator ->
                Stream.concat(
                                zooKeeper(coordinator.zookeeper(), coordinator.party()).stream(),
                                otherParty(coordinator).stream())
                        .toList();
            default -> List.of();
        };
    }

    private static List<Finding> zooKeeper(ZooKeeperSettings settings, int party) {
        try {
            ZooKeeperConnection.check(settings);
        } catch (MorphogenException e) {
            // The checks of a start report the file.
            return List.of();
        }
        List<ZooKeeperTrial> trials = each(settings.servers(), server -> ZooKeeperTrial.of(settings, party, server));
        // One server is enough for a process.
        Level failure = trials.stream().allMatch(trial -> trial.outcome() == ZooKeeperTrial.Outcome.REFUSED)
                ? Level.WRONG
                : Level.WARNING;
        return trials.stream()
                .map(trial -> new Finding(
                        trial.outcome() == ZooKeeperTrial.Outcome.USABLE ? Level.OK : failure,
                        "ZooKeeper at " + trial.server() + ": " + trial.finding()))
                .toList();
    }

    /** No answer counts as a mistake, or the other operator could keep this party from starting. */
    private static List<Finding> otherParty(CoordinatorSettings settings) {
        try {
            settings.otherParty().ifPresent(other -> GrpcChannels.checkClient(other.tls()));
        } catch (MorphogenException e) {
            // The checks of a start report the file.
            return List.of();
        }
        try {
            OtherPartyWatch watch =
                    new OtherPartyWatch(settings.party(), settings.otherParty(), Duration.ZERO, System::nanoTime);
            return each(
                    settings.otherParty().map(OtherPartySettings::coordinators).orElse(List.of()),
                    coordinator -> ask(watch, coordinator));
        } catch (MorphogenException e) {
            return List.of(new Finding(Level.WRONG, String.valueOf(e.getMessage())));
        }
    }

    private static Finding ask(OtherPartyWatch watch, Endpoint coordinator) {
        String who = "otherParty at " + coordinator;
        try {
            ClusterView view = watch.read(coordinator);
            long block = view.getServing().getHead().getBlockNumber();
            return view.hasServing()
                    ? new Finding(Level.OK, who + ": it serves block " + block + " as party " + view.getParty())
                    : new Finding(Level.WARNING, who + ": it is reachable, but not serving yet");
        } catch (RuntimeException e) {
            String why = String.valueOf(FailureCodec.fromStatus(who, e).getMessage());
            return new Finding(Level.WARNING, why.replace("tls.trusted", "otherParty.tls.trusted"));
        }
    }

    private static <T> List<T> each(List<Endpoint> servers, Function<Endpoint, T> trial) {
        return servers.stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT, trial))
                .toList();
    }
}
