package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.GenesisFileWriter;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.fixture.Seeds;
import org.morphogen.snapshot.BlockInfo;

/**
 * Two parties follow a live execution client from mainnet's genesis state on; each server is a process.
 * {@code -Dmorphogen.seed} repeats a run, and {@code -Dlive.blocks} sets the number of blocks.
 */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LiveChainIT {
    private static final int EARLIER_BLOCKS = 20;
    private static final int LARGE_BLOCKS = 10;
    private static final int LARGE_BLOCK_ACCOUNTS = 1500;
    private static final int LARGE_CONTRACT_SLOTS = 20_000;

    @Test
    void everyAnswerIsWhatTheNodeSays(@TempDir Path folder) throws IOException {
        NpmPrograms.require();
        long seed = Seeds.seed();
        int blocks = Integer.getInteger("live.blocks", 200);
        try (RunningCluster cluster = RunningCluster.start(folder, 2, 1);
                Anvil anvil = Anvil.start(NpmPrograms.anvil(), folder.resolve("anvil"), cluster.freeEndpoint())) {
            cluster.follow("ethereumNode", anvil.url().toString());
            cluster.publish(plan(anvil.base(), folder));
            try (LiveChainChecks story = new LiveChainChecks(cluster, anvil, new Random(seed))) {
                story.grow(blocks);
                story.growBy(LARGE_BLOCKS, LARGE_BLOCK_ACCOUNTS);
                story.growStorage(LARGE_CONTRACT_SLOTS);
                // The reorgs may undo the large contract, so only now is every table sure to have pieces.
                story.piecesAreAsBuiltAnew(folder).requireNoEmptyTable();
                story.lookBack(EARLIER_BLOCKS);

                int deep = story.undo(20);
                story.grow(deep / 2 + 1);
                story.lookBack(EARLIER_BLOCKS);
                story.undoneBlocksAreRefused();

                String snapshot = anvil.call("evm_snapshot").asText();
                story.grow(15);
                assertThat(anvil.call("evm_revert", snapshot).asBoolean()).isTrue();
                story.forgetTo(anvil.head());
                story.grow(18);
                story.lookBack(EARLIER_BLOCKS);
                story.undoneBlocksAreRefused();

                story.allKindsOfProofsWereCompared();
                story.bothPartiesHoldTheSame();
                story.piecesAreAsBuiltAnew(folder);
                System.out.println(story.report());
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dmorphogen.seed=" + seed, e);
            }
        }
    }

    private static SnapshotPlan plan(BlockInfo base, Path folder) throws IOException {
        Path genesis = folder.resolve("genesis.json");
        GenesisFileWriter.write(genesis);
        return MainnetGenesis.statePlan(base, genesis, RunningCluster.CHUNK_ROWS);
    }
}
