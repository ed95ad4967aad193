package org.morphogen.deploy.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.round.PlainKey;
import org.morphogen.client.round.Round;
import org.morphogen.client.round.Rounds;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.fixture.Waits;
import org.morphogen.round.RoundPlan;
import org.morphogen.server.zookeeper.ClusterPaths;

/** The rounds in a release's record: one is complete, and one still waits for a publisher. */
final class RecordedRounds {
    private static final byte[] SECRET = "the secret of all recorded round".getBytes(UTF_8);
    private static final long FAR_FUTURE = Instant.parse("2200-01-01T00:00:00Z").getEpochSecond();
    private static final PlainKey FIRST = PlainKey.of("first");
    private static final PlainKey SECOND = PlainKey.of("second");
    private static final byte[] ONE = {1, 2, 3, 4};
    private static final byte[] OTHER = {5, 6, 7, 8};

    private RecordedRounds() {}

    static void publish(MorphogenClient client) {
        Rounds rounds = client.rounds(SECRET);
        RoundPlan plan = RoundPlan.of("a", "b").valueBytes(ONE.length);
        Round complete = rounds.start("complete", plan);
        complete.publish("a", Map.of(FIRST, ONE));
        complete.publish("b", Map.of(SECOND, OTHER));
        complete.await(Waits.TIMEOUT);
        rounds.start("open", plan).publish("a", Map.of(FIRST, ONE));
    }

    /**
     * Moves the end of every round far ahead, since a round is kept for a week at most and the record must replay on any
     * day. The coordinator and the node must be down.
     */
    static void keepForever(LocalParty party) throws Exception {
        ObjectMapper json = new ObjectMapper();
        ClusterPaths paths = new ClusterPaths(party.number());
        try (CuratorFramework zooKeeper =
                CuratorFrameworkFactory.newClient(party.zooKeeper().toString(), new RetryOneTime(0))) {
            zooKeeper.start();
            List<String> ids = zooKeeper.getChildren().forPath(paths.rounds());
            assertThat(ids).hasSize(2);
            for (String id : ids) {
                ObjectNode round =
                        (ObjectNode) json.readTree(zooKeeper.getData().forPath(paths.round(id)));
                assertThat(round.has("ends")).isTrue();
                zooKeeper.setData().forPath(paths.round(id), json.writeValueAsBytes(round.put("ends", FAR_FUTURE)));
            }
        }
        try (Stream<Path> files = Files.walk(party.nodeData(0))) {
            for (Path ends : files.filter(file -> file.endsWith("ends")).toList()) {
                Files.writeString(ends, Long.toString(FAR_FUTURE));
            }
        }
    }

    /** Completes the open round, and reads both. */
    static void requireReadable(MorphogenClient client) {
        Rounds rounds = client.rounds(SECRET);
        rounds.find("open").publish("b", Map.of(SECOND, OTHER));
        for (String name : List.of("complete", "open")) {
            Round round = rounds.find(name);
            round.await(Waits.TIMEOUT);
            assertThat(round.lookupPresent(List.of(FIRST, SECOND)))
                    .containsEntry(FIRST, ONE)
                    .containsEntry(SECOND, OTHER);
        }
    }
}
