package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.following.epoch.FollowedParty.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.FakeNode;
import org.morphogen.coordinator.cluster.placement.ShardRecord;

/** Nodes lose single chunks. Each lost chunk is intact on another node. */
class LostChunksTest {
    private static final long SEED = 9;

    @TempDir
    Path folder;

    /** Three nodes stand in three shards. Each has lost a chunk of another shard, and still has its second one whole. */
    @Test
    void aNodeThatStandsInTwoShardsAnswersForTheOneThatItHasWhole() {
        try (FollowedParty party = FollowedParty.of(folder, 3, SEED)) {
            party.startLeader();
            party.awaitHead(0, 1, 2);
            assertThat(party.shards()).hasSize(3);
            Map<FakeNode, String> donors = new HashMap<>();
            for (ShardRecord shard : party.shards()) {
                List<FakeNode> replicas = party.nodes(shard);
                FakeNode loser = donors.containsKey(replicas.getFirst()) ? replicas.getLast() : replicas.getFirst();
                FakeNode donor = loser.equals(replicas.getFirst()) ? replicas.getLast() : replicas.getFirst();
                donors.put(loser, donor.registration().endpoint());
                loser.loseChunk(shard.chunks().getFirst());
            }

            party.chain().grow(3);

            party.awaitHead(0, 1, 2);
            party.assertMatchesChain(0, 1, 2);
            await().untilAsserted(() -> assertThat(donors)
                    .allSatisfy((loser, donor) -> assertThat(loser.donors()).containsExactly(donor)));
        }
    }

    @Test
    void replicasThatHaveLostDifferentChunksGetThemFromEachOther() {
        try (FollowedParty party = FollowedParty.of(folder, 2, SEED)) {
            party.startLeader();
            party.awaitHead(0, 1);
            ShardRecord shard = party.shards().getFirst();

            party.node(0).loseChunk(shard.chunks().getFirst());
            party.node(1).loseChunk(shard.chunks().getLast());

            await().untilAsserted(() -> {
                assertThat(party.node(0).donors())
                        .containsExactly(party.node(1).registration().endpoint());
                assertThat(party.node(1).donors())
                        .containsExactly(party.node(0).registration().endpoint());
            });
        }
    }

    /** After a publication, a new node is at the snapshot's epoch; those of other shards may all have begun later. */
    @Test
    @Tag("slow")
    void aNodeWhoseEpochNobodyElseAnswersForCopiesItsRows() {
        int window = 2 * FakeNode.WINDOW_EPOCHS;
        try (FollowedParty party = new FollowedParty(folder, 4, SEED, window, Duration.ofSeconds(2))) {
            party.startLeader();
            party.chain().grow(10);
            party.awaitHead(0, 1, 2, 3);
            party.stopLeader();
            IntStream.range(0, 4)
                    .forEach(node ->
                            party.node(node).epochs(FollowedParty.GENERATION).forgetBefore(6));
            FakeNode late = party.node(0);
            party.load(late);

            party.startLeader();

            List<String> others = party.shards().stream()
                    .map(party::nodes)
                    .filter(nodes -> nodes.contains(late))
                    .flatMap(List::stream)
                    .filter(node -> !node.equals(late))
                    .map(node -> node.registration().endpoint())
                    .distinct()
                    .toList();
            await().untilAsserted(() -> assertThat(late.donors()).isEqualTo(others));
        }
    }
}
