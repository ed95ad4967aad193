package org.morphogen.coordinator.round;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundHome;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundTableInfo;
import org.morphogen.round.RoundId;
import org.morphogen.server.zookeeper.ClusterPaths;

/** Reads rounds from this coordinator's copy of ZooKeeper's records, as clients see them. Thread-safe. */
public record RoundReader(ZooKeeperMirror mirror, ClusterPaths paths, KnownNodes nodes) {
    List<Round> all() {
        return rounds().map(this::message).toList();
    }

    private Stream<RoundRecord> rounds() {
        return mirror.children(paths.rounds(), RoundRecord.CODEC).values().stream()
                .filter(round -> !round.deleted());
    }

    /** Returns whether this coordinator hears of changes. */
    boolean isCurrent() {
        return mirror.connected();
    }

    long count(Round.State state) {
        return rounds().filter(round -> round.stated().state() == state).count();
    }

    Optional<Round> find(RoundId id) {
        return mirror.read(paths.round(id.toString()), RoundRecord.CODEC)
                .filter(round -> !round.deleted())
                .map(this::message);
    }

    Optional<Round> named(String name) {
        return rounds().filter(round -> round.name().equals(name)).findFirst().map(this::message);
    }

    Round message(RoundRecord recorded) {
        RoundRecord round = recorded.stated();
        Round.Builder message = Round.newBuilder()
                .setId(ByteString.copyFrom(round.roundId().bytes()))
                .setName(round.name())
                .setPlan(RoundPlanMessage.newBuilder()
                        .addAllPublishers(round.publishers())
                        .setValueBytes(round.valueBytes())
                        .setKeepSeconds(round.keepSeconds()))
                .setState(round.state())
                .addAllLeftOut(round.leftOut())
                .setEnds(round.ends());
        round.publications().forEach(publication -> message.addPublications(RoundReplicaClient.message(publication)));
        recorded.publications().stream()
                .filter(one -> recorded.lost().contains(one.publisher()))
                .forEach(one -> message.addLost(RoundReplicaClient.message(one)));
        round.table().ifPresent(table -> message.setTable(info(table)));
        round.homes()
                .forEach(home -> message.addHomes(RoundHome.newBuilder()
                        .setNodeId(home)
                        .setEndpoint(endpoint(home))
                        .setReady(round.ready().contains(home))));
        return message.build();
    }

    private static RoundTableInfo info(RoundRecord.Table table) {
        return RoundTableInfo.newBuilder()
                .setLeavesPerWay(table.leavesPerWay())
                .setAttempt(table.attempt())
                .setMaster(bytes(table.master()))
                .setSha256(bytes(table.sha256()))
                .setPassedOver(table.passedOver())
                .build();
    }

    private static ByteString bytes(String hex) {
        return ByteString.copyFrom(Bytes32.parse("0x" + hex).bytes());
    }

    /** Returns where clients reach a node; empty if it is away. */
    private String endpoint(String home) {
        NodeObservation node = nodes.observations().get(home);
        if (node == null) {
            return "";
        }
        return node.status()
                .map(NodeStatus::getClientEndpoint)
                .filter(endpoint -> !endpoint.isEmpty())
                .orElse(node.registration().endpoint());
    }
}
