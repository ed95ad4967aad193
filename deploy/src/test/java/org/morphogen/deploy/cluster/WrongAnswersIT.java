package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.coordinator.generation.view.WholeWays;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.BitFlips.Fault;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.settings.ByteSize;

/** One of three nodes with two replicas corrupts what it sends. */
class WrongAnswersIT {
    private static final String BAD = "node-0b";
    private static final int ACCOUNTS = 20_000;

    @TempDir
    private Path folder;

    @Test
    void aNodeThatAnswersWronglyIsShutOutUntilItIsReadmitted() throws Exception {
        GethGenesis genesis = new GethGenesis(Instant.now().minus(Duration.ofDays(1)));
        IntStream.range(0, ACCOUNTS)
                .forEach(number -> genesis.account(GethParties.madeAccount(number), BigInteger.ONE));
        ClusterPlan plan = new ClusterPlan(TestLauncher.path(), folder, 3, 2, new ByteSize(64 << 20));
        try (GethParties parties = new GethParties(plan, Set.of(BAD), genesis, "maxBlockAge: 0\n").follow()) {
            RunningCluster cluster = parties.cluster();
            long pid = cluster.party(0).nodeProcess(1).orElseThrow().pid();
            BitFlips flips = BitFlips.attach(ProcessHandle.of(pid).orElseThrow(), folder);

            flips.set(Fault.LEADERS_READS);
            readNewBlock(parties);
            cluster.awaitAllReplicasReady(0);
            cluster.awaitSameRows();

            flips.set(Fault.SUBQUERIES);
            awaitShutOut(parties);
            flips.set(Fault.EVERY_ANSWER);
            cluster.restartCoordinator(0);
            readNewBlock(parties);
            awaitShutOut(parties);

            flips.set(Fault.NONE);
            cluster.admin(0, "readmit", BAD);
            cluster.awaitState(0, PartyCondition.State.SERVING);
            cluster.awaitSameRows();

            flips.set(Fault.SAME_IN_EVERY_ROW);
            awaitShutOut(parties);
            cluster.admin(0, "drain", BAD);
            await("an empty node")
                    .until(() -> cluster.admin(0, "nodes").toString().contains("DRAINED"));
            readNewBlock(parties);
        }
    }

    private static void awaitShutOut(GethParties parties) {
        await().untilAsserted(() -> {
            assertThat(parties.status(0).getCondition().getProblemsList())
                    .filteredOn(problem -> problem.getKind() != Problem.Kind.REPLICAS_MISSING)
                    .extracting(problem -> problem.getKind() + " " + problem.getSubject())
                    .containsExactly("NODE_SHUT_OUT " + BAD);
            assertThat(WholeWays.forClients(parties.status(0).getView().getServing())
                            .getShardsList())
                    .flatMap(shard -> shard.getReplicasList())
                    .extracting(Replica::getNodeId)
                    .doesNotContain(BAD);
        });
    }

    private static void readNewBlock(GethParties parties) {
        parties.geth().withdraw(Geth.SENDER, 1);
        long block = parties.geth().head();
        parties.cluster().awaitHead(0, block);
        parties.cluster().awaitHead(1, block);
        try (MorphogenClient client = parties.cluster().connect()) {
            for (int account = 0; account < 8; account++) {
                assertThat(client.atBlock(block)
                                .account(Address.parse(GethParties.madeAccount(account)))
                                .balance())
                        .isOne();
            }
        }
    }
}
