package org.morphogen.deploy.cluster;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.SmallDisk;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;

/**
 * What befalls a party in a week. Each misfortune ends only when the party is whole again, so none can take the last replica of
 * a shard or the last coordinator.
 */
final class Misfortunes {
    /** Far longer than anything takes on a slow machine: only a party that hangs fails by it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(8);

    private static final int REPLICAS = 2;
    private static final int ONE_PAGE = 4096;

    private final UnevenParties parties;
    private final Random random;
    private int machines;

    /** A kind of event. */
    enum Kind {
        NODE_CRASHES,
        NODE_HANGS,
        NODE_DIES_FOR_GOOD,
        NODE_IS_DRAINED,
        DISK_FILLS,
        ZOOKEEPER_CRASHES,
        LEADER_CRASHES,
        COORDINATOR_CRASHES,
        UPGRADE
    }

    Misfortunes(UnevenParties parties, Random random) {
        this.parties = parties;
        this.random = random;
    }

    /** Lets it happen, and waits until the party is whole again. Returns to whom it happened. */
    String happen(Kind kind) throws IOException, InterruptedException {
        int node = someNodeWithRows();
        String subject = parties.nodeId(node);
        switch (kind) {
            case NODE_CRASHES -> crash(node);
            case NODE_HANGS -> hang(node);
            case NODE_DIES_FOR_GOOD -> dieForGood(node);
            case NODE_IS_DRAINED -> drain(node);
            case DISK_FILLS -> fillDisk(node);
            case ZOOKEEPER_CRASHES -> subject = crashZooKeeper();
            case LEADER_CRASHES -> subject = crashCoordinator(leader());
            case COORDINATOR_CRASHES -> subject = crashCoordinator(random.nextInt(UnevenParties.COORDINATORS));
            case UPGRADE -> subject = upgrade();
        }
        awaitWhole();
        return subject;
    }

    private int someNodeWithRows() {
        Set<String> holders = shards(parties.status(0))
                .flatMap(Misfortunes::ready)
                .map(Replica::getNodeId)
                .collect(Collectors.toSet());
        List<Integer> nodes = IntStream.range(0, UnevenParties.NODES)
                .boxed()
                .filter(node -> holders.contains(parties.nodeId(node)))
                .toList();
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void crash(int node) {
        Kill.node(parties.large(), node);
        awaitMissed(node);
        parties.large().startNode(node);
    }

    private void hang(int node) throws IOException, InterruptedException {
        long process = parties.node(node).pid();
        signal("STOP", process);
        awaitMissed(node);
        pause(10);
        signal("CONT", process);
    }

    private static void signal(String name, long process) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process)).start().waitFor();
    }

    /** Others take what the node held; then a new machine comes in its place. */
    private void dieForGood(int node) throws IOException {
        Kill.node(parties.large(), node);
        awaitMissed(node);
        awaitWithout(node);
        parties.replaceMachine(node, "%s-%d".formatted(parties.large().nodeId(node), ++machines));
        parties.large().startNode(node);
    }

    /** The node is emptied, switched off for a while, and taken back into use. */
    private void drain(int node) throws IOException {
        String id = parties.nodeId(node);
        parties.admin(0, "drain", id);
        await(id + " drained")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> parties.nodes().stream()
                        .anyMatch(each -> each.getNodeId().equals(id) && each.getState() == NodeInfo.State.DRAINED));
        parties.node(node).stop();
        awaitMissed(node);
        parties.large().startNode(node);
        parties.admin(0, "drain", "--undo", id);
    }

    /** The disk is full until the node cannot take in blocks any more, and others have taken what it held. */
    private void fillDisk(int node) throws IOException {
        SmallDisk disk = parties.disk(node);
        awaitThat("others in place of " + parties.nodeId(node), () -> {
            // What the node deletes meanwhile, such as an old generation, must not save it.
            disk.fill(ONE_PAGE);
            String asked = whoAsks(node);
            return asked.isEmpty() ? whoNeeds(node) : asked;
        });
        disk.free();
    }

    private String crashZooKeeper() throws InterruptedException {
        Kill.zooKeeper(parties.large());
        pause(20);
        parties.large().startZooKeeper();
        return "zookeeper";
    }

    private int leader() {
        return parties.status(0).getLeaderId().equals("coordinator-0") ? 0 : 1;
    }

    private String crashCoordinator(int index) throws InterruptedException {
        parties.coordinator(index).kill();
        pause(10);
        parties.startCoordinator(index);
        return "coordinator " + index;
    }

    /** Stops and starts each process, as an upgrade does; here it is the same program again. */
    private String upgrade() throws InterruptedException {
        parties.process("zookeeper").stop();
        parties.large().startZooKeeper();
        awaitWhole();
        for (int i = 0; i < UnevenParties.COORDINATORS; i++) {
            parties.coordinator(i).stop();
            parties.startCoordinator(i);
            awaitWhole();
        }
        for (int i = 0; i < UnevenParties.NODES; i++) {
            parties.node(i).stop();
            awaitMissed(i);
            parties.large().startNode(i);
            awaitWhole();
        }
        return "every process";
    }

    private void pause(int maxSeconds) throws InterruptedException {
        Thread.sleep(Duration.ofMillis(random.nextInt(1000 * maxSeconds)));
    }

    /** Waits until no coordinator tells clients to ask the node any more. */
    private void awaitMissed(int node) {
        awaitThat(parties.nodeId(node) + " missed", () -> whoAsks(node));
    }

    private String whoAsks(int node) {
        return parties.statuses().stream()
                        .flatMap(Misfortunes::shards)
                        .flatMap(Misfortunes::ready)
                        .anyMatch(replica -> replica.getNodeId().equals(parties.nodeId(node)))
                ? "it counts as ready"
                : "";
    }

    /** Waits until all shards have two replicas on other nodes. */
    private void awaitWithout(int node) {
        awaitThat("others in place of " + parties.nodeId(node), () -> whoNeeds(node));
    }

    private String whoNeeds(int node) {
        return parties.statuses().stream()
                .flatMap(Misfortunes::shards)
                .filter(shard -> ready(shard).count() < REPLICAS
                        || shard.getReplicasList().stream()
                                .anyMatch(replica -> replica.getNodeId().equals(parties.nodeId(node))))
                .map(shard -> "shard " + shard.getId())
                .collect(Collectors.joining(", "));
    }

    /** Waits until both coordinators say that nothing is missing, and all that clients may ask for has two replicas. */
    void awaitWhole() {
        awaitThat(
                "a party that is whole",
                () -> parties.statuses().stream()
                        .map(Misfortunes::missing)
                        .filter(missing -> !missing.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    private static String missing(PartyStatus status) {
        List<String> problems = status.getCondition().getProblemsList().stream()
                .filter(problem -> problem.getKind() != Problem.Kind.RENEWAL_FAILED)
                .map(Problem::getDescription)
                .toList();
        if (!problems.isEmpty()) {
            return status.getCoordinatorId() + " says " + problems;
        }
        return shards(status).allMatch(shard -> ready(shard).count() >= REPLICAS)
                ? ""
                : status.getCoordinatorId() + ": a shard lacks replicas";
    }

    private static Stream<Shard> shards(PartyStatus status) {
        return Stream.concat(Stream.of(status.getView().getServing()), status.getView().getEarlierList().stream())
                .map(ServedGeneration::getShardsList)
                .flatMap(List::stream);
    }

    private static Stream<Replica> ready(Shard shard) {
        return shard.getReplicasList().stream().filter(Replica::getReady);
    }

    /** Looks again and again until nothing hinders; fails with the last hindrance. */
    private static void awaitThat(String what, Look look) {
        await(what).atMost(TIMEOUT).pollInterval(Duration.ofMillis(250)).untilAsserted(() -> {
            String hindrance;
            try {
                hindrance = look.hindrance();
            } catch (MorphogenException e) {
                hindrance = e.explain();
            } catch (IOException e) {
                hindrance = e.toString();
            }
            if (!hindrance.isEmpty()) {
                throw new AssertionError(what + ": " + hindrance);
            }
        });
    }

    private interface Look {
        /** Returns what hinders; empty if nothing does. */
        String hindrance() throws IOException;
    }
}
