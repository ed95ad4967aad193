package org.morphogen.coordinator.round;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.leadership.LeaderTerm;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.fixture.TestZooKeeper;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.Round;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.settings.ByteSize;

/**
 * Seeds decide when a party's leader is replaced, and when nodes die and come back without their memory: before or after anything
 * that a leader asks of a node. What was acknowledged stays, all nodes come to the same table, and nothing is left of a deleted
 * round.
 */
class RoundLeadersTest {
    private static final int STORIES = Integer.getInteger("morphogen.round.leaders", 6);
    private static final List<String> PUBLISHERS = List.of("a", "b", "c");
    private static final int RECORD_BYTES = 48;
    private static final int PIECE_BYTES = 1 << 20;
    private static final int TROUBLES = 12;

    @TempDir
    private Path folder;

    /** A party with a real ZooKeeper, whose leaders are replaced. */
    private static final class Party implements KnownNodes, AutoCloseable {
        private final ClusterPaths paths = new ClusterPaths(0);
        private final Random random;
        private final SortedMap<String, RoundNode> nodes = new ConcurrentSkipListMap<>();
        private final CuratorFramework client;
        private final PublicationFolder publications;
        private final RoundContext context;
        private Optional<RoundControl> leader = Optional.empty();
        private volatile Duration skipped = Duration.ZERO;
        private long term;
        private int troubles;

        Party(TestZooKeeper zooKeeper, Path folder, long seed) throws Exception {
            this.random = new Random(seed);
            this.client = zooKeeper.connect();
            this.publications = new PublicationFolder(folder);
            for (String id : List.of("n1", "n2", "n3")) {
                nodes.put(id, new RoundNode(id, this::between));
            }
            this.context = new RoundContext(
                    client,
                    paths,
                    this,
                    _ -> true,
                    () -> 2,
                    new RoundSettings(new ByteSize(1 << 20), Optional.empty(), Optional.empty()),
                    publications,
                    () -> Instant.now().plus(skipped));
            client.checkExists().creatingParentsIfNeeded().forPath(paths.rounds() + "/any");
            if (client.checkExists().forPath(paths.term()) == null) {
                client.create().forPath(paths.term());
            }
            elect();
        }

        @Override
        public SortedMap<String, NodeObservation> observations() {
            SortedMap<String, NodeObservation> all = new TreeMap<>();
            nodes.forEach((id, node) -> all.put(id, node.observation()));
            return all;
        }

        @Override
        public Optional<NodeLink> link(String nodeId) {
            return Optional.ofNullable(nodes.get(nodeId)).map(RoundNode::link);
        }

        /** Replaces the leader. The one before does not know yet that its term is over. */
        private synchronized void elect() {
            try {
                int fence = client.setData().forPath(paths.term(), new byte[1]).getVersion();
                term++;
                Optional<RoundControl> before = leader;
                leader = Optional.of(new RoundControl(context, new LeaderTerm(term, fence), lost -> {}));
                before.ifPresent(RoundControl::close);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        private synchronized void between(RoundNode node) {
            if (troubles > 0 && random.nextInt(3) == 0) {
                troubles--;
                if (random.nextBoolean()) {
                    node.die(random.nextInt(4));
                } else {
                    elect();
                }
            }
        }

        synchronized void troubles(int count) {
            troubles = count;
        }

        synchronized RoundControl leader() {
            return leader.orElseThrow();
        }

        /** Repeats a call until a leader has answered, as clients do. */
        <T> T ask(Function<RoundControl, T> call) {
            while (true) {
                try {
                    return call.apply(leader());
                } catch (MorphogenException e) {
                    if (!e.reason().isRetryableAtAnotherCoordinator()) {
                        throw e;
                    }
                    LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
                }
            }
        }

        /** Publishes, and returns the SHA-256 of what stands then. */
        String publish(RoundId id, String publisher, byte[] records) {
            Bytes32 sha256 = Sha256.of(records);
            return ask(leading -> {
                try (PublicationFile file = publications.create(records.length)) {
                    file.add(ByteString.copyFrom(records));
                    file.finish(sha256);
                    return leading.publish(id, publisher, sha256, file)
                            .publication(publisher)
                            .orElseThrow()
                            .sha256();
                }
            });
        }

        byte[] records() {
            byte[] records = new byte[RECORD_BYTES * random.nextInt(4)];
            random.nextBytes(records);
            return records;
        }

        @Override
        public void close() {
            leader().close();
            nodes.values().forEach(RoundNode::close);
            client.close();
        }
    }

    @Test
    @Tag("slow")
    void whatWasAcknowledgedStaysThroughAnyDeaths() throws Exception {
        long first = Seeds.seed();
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"))) {
            for (int story = 0; story < STORIES; story++) {
                try (Party party = new Party(zooKeeper, folder.resolve("publications"), first + story)) {
                    tell(party, new RoundId(first, story), "seed " + (first + story));
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void noLeaderTakesTheIdOfAnEndedRound() throws Exception {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"));
                Party party = new Party(zooKeeper, folder.resolve("publications"), 1)) {
            RoundPlan plan = RoundPlan.of("a");
            List<RoundId> ids = List.of(new RoundId(1, 1), new RoundId(2, 2));
            for (RoundId id : ids) {
                party.leader().start("step", id, plan);
                party.leader().delete(id);
                await("the record is gone")
                        .until(() -> party.client.checkExists().forPath(party.paths.round(id.toString())) == null);
                party.elect();
            }

            ids.forEach(id -> assertThatThrownBy(() -> party.leader().start("step", id, plan))
                    .hasMessageContaining("has ended"));
        }
    }

    @Test
    @Tag("slow")
    void aRoundWhoseRowsAreLostTakesTheSamePublicationAgain() throws Exception {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"));
                Party party = new Party(zooKeeper, folder.resolve("publications"), 1)) {
            RoundId id = new RoundId(1, 1);
            Supplier<RoundRecord> stated =
                    () -> party.leader().find(id).orElseThrow().stated();
            party.leader().start("lost", id, new RoundPlan(List.of("a"), Long.BYTES, Duration.ofHours(1)));
            byte[] records = new byte[RECORD_BYTES];
            party.publish(id, "a", records);
            await().until(() -> stated.get().ready().size() == 2);

            party.nodes.values().forEach(RoundNode::loseDisk);
            party.elect();

            await().until(() -> stated.get().state() == Round.State.COLLECTING);
            assertThat(stated.get().missing()).containsExactly("a");
            assertThatThrownBy(() -> party.publish(id, "a", new byte[2 * RECORD_BYTES]))
                    .hasMessageContaining("only the same pairs");
            assertThatThrownBy(() -> party.leader().finish(id, List.of()))
                    .hasMessageContaining("has lost the publication of a");

            party.publish(id, "a", records);
            await().until(() -> stated.get().state() == Round.State.READY
                    && stated.get().ready().size() == 2);
        }
    }

    @Test
    @Tag("slow")
    void aPublicationIsLostOnlyWhenItsSilentNodeHasLeftTheCluster() throws Exception {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"));
                Party party = new Party(zooKeeper, folder.resolve("publications"), 1)) {
            RoundId id = new RoundId(1, 1);
            List<String> homes = party.leader()
                    .start("silent", id, new RoundPlan(PUBLISHERS, Long.BYTES, Duration.ofHours(1)))
                    .homes();
            String first = party.publish(id, "a", new byte[RECORD_BYTES]);
            RoundNode silent = requireNonNull(party.nodes.get(homes.getFirst()));
            silent.die(Integer.MAX_VALUE);
            requireNonNull(party.nodes.get(homes.getLast())).loseDisk();

            // The leader has drawn its conclusion from one attempt before it makes the next.
            await().until(() -> silent.publicationRequests() >= 2);
            assertThat(party.publish(id, "a", new byte[2 * RECORD_BYTES])).isEqualTo(first);

            party.nodes.remove(homes.getFirst());
            silent.close();
            await().until(() -> party.leader().find(id).orElseThrow().lost().contains("a"));
        }
    }

    @Test
    @Tag("slow")
    void aRoundWhoseNodesHaveAllLeftIsCollectedOnOthers() throws Exception {
        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"));
                Party party = new Party(zooKeeper, folder.resolve("publications"), 1)) {
            RoundId id = new RoundId(1, 1);
            Supplier<RoundRecord> stated =
                    () -> party.leader().find(id).orElseThrow().stated();
            party.leader().start("moved", id, new RoundPlan(List.of("a"), Long.BYTES, Duration.ofDays(7)));
            byte[] records = new byte[RECORD_BYTES];
            party.publish(id, "a", records);
            await().until(() -> stated.get().ready().size() == 2);
            RoundRecord before = stated.get();

            before.homes()
                    .forEach(home -> requireNonNull(party.nodes.remove(home)).close());
            await().until(() -> {
                party.skipped = party.skipped.plusMinutes(1);
                return stated.get().missing().equals(List.of("a"));
            });

            assertThatThrownBy(() -> party.publish(id, "a", new byte[2 * RECORD_BYTES]))
                    .hasMessageContaining("only the same pairs");
            party.publish(id, "a", records);
            await().until(() -> stated.get().ready().equals(List.copyOf(party.nodes.keySet())));
            assertThat(stated.get().table()).isEqualTo(before.table());
        }
    }

    @Test
    void aDamagedFolderForPublicationsIsMadeAnew() throws IOException {
        Path path = folder.resolve("publications");
        Files.createDirectories(path.resolve("stray/inside"));
        PublicationFolder publications = new PublicationFolder(path);
        publications.create(1).close();

        Files.delete(path);
        publications.create(1).close();

        Files.delete(path);
        Files.createFile(path);
        publications.create(1).close();

        assertThat(path).isEmptyDirectory();
    }

    @Test
    void theOldestTombstoneGoesFirst() {
        EndedRounds ended = new EndedRounds(ByteString.EMPTY);
        for (int i = 0; i <= EndedRounds.MAX_ROUNDS; i++) {
            ended = ended.with(new RoundId(i, i));
        }

        assertThat(ended.contains(new RoundId(0, 0))).isFalse();
        assertThat(ended.contains(new RoundId(1, 1))).isTrue();
        assertThat(ended.contains(new RoundId(EndedRounds.MAX_ROUNDS, EndedRounds.MAX_ROUNDS)))
                .isTrue();
    }

    @Test
    @Tag("slow")
    void tooManyPairsAndPublishersAreRefused() throws Exception {
        List<String> crowd = IntStream.rangeClosed(0, RoundPlan.MAX_PUBLISHERS)
                .mapToObj(i -> "p" + i)
                .toList();
        assertThatThrownBy(() -> new RoundPlan(crowd, 0, Duration.ofHours(1))).hasMessageContaining("1 to 256");

        try (TestZooKeeper zooKeeper = new TestZooKeeper(folder.resolve("zookeeper"));
                Party party = new Party(zooKeeper, folder.resolve("publications"), 1)) {
            RoundId id = new RoundId(1, 1);
            party.leader().start("large", id, new RoundPlan(PUBLISHERS, 0, Duration.ofHours(1)));
            long bytes = 32L * (RoundPlan.MAX_PAIRS + 1);
            try (PublicationFile file = party.publications.create(bytes)) {
                for (long left = bytes; left > 0; left -= PIECE_BYTES) {
                    file.add(ByteString.copyFrom(new byte[(int) Math.min(left, PIECE_BYTES)]));
                }
                Bytes32 sha256 = Sha256.of(new byte[1]);
                assertThatThrownBy(() -> party.leader().publish(id, "a", sha256, file))
                        .hasMessageContaining("more than " + RoundPlan.MAX_PAIRS + " pairs");
            }
        }
    }

    private static void tell(Party party, RoundId id, String seed) {
        party.troubles(TROUBLES);
        ByteString round = ByteString.copyFrom(id.bytes());
        List<String> homes = party.ask(
                        leader -> leader.start(seed, id, new RoundPlan(PUBLISHERS, Long.BYTES, Duration.ofHours(1))))
                .homes();
        Map<String, String> acknowledged = new HashMap<>();
        List<String> order = new ArrayList<>(PUBLISHERS);
        order.addAll(PUBLISHERS);
        Collections.shuffle(order, party.random);
        for (String publisher : order) {
            // Whoever comes back has other records; the first stand.
            String stands = party.publish(id, publisher, party.records());
            assertThat(acknowledged.getOrDefault(publisher, stands)).as(seed).isEqualTo(stands);
            acknowledged.put(publisher, stands);
        }
        party.troubles(0);

        await(seed)
                .until(() -> party.ask(leader -> leader.find(id))
                        .filter(now ->
                                now.state() == Round.State.READY && now.ready().equals(homes))
                        .isPresent());
        List<ByteString> all = PUBLISHERS.stream()
                .map(publisher -> Bytes32.parse("0x" + acknowledged.get(publisher)))
                .map(sha256 -> ByteString.copyFrom(sha256.bytes()))
                .toList();
        party.nodes.values().stream()
                .filter(node -> homes.contains(node.registration().nodeId()))
                .forEach(node -> assertThat(node.table(round)).as(seed).contains(RoundNode.tableOf(all)));

        party.troubles(TROUBLES / 2);
        party.ask(leader -> {
            leader.delete(id);
            return true;
        });
        await(seed).until(() -> party.nodes.values().stream().noneMatch(node -> node.holds(round)));
        Optional<RoundRecord> left = party.ask(leader -> leader.find(id));
        assertThat(left).as(seed).isEmpty();
    }
}
