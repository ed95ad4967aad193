package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.protocol.v1.ServedGeneration;

/** Contracts fill the table of code, which in so small a state has 384 rows. */
class GethRenewalIT {
    private static final long CHECK_BLOCKS = 4;

    @TempDir
    private Path folder;

    @Test
    void bothPartiesRenewAtTheSameBlockBeforeATableIsFull() throws Exception {
        String settings =
                "windowEpochs: 16\notherParty:\n  coordinators: [\"" + RunningCluster.OTHER_COORDINATOR + "\"]\n";
        try (GethParties parties =
                new GethParties(folder, new GethGenesis(), settings, Optional.of(CHECK_BLOCKS)).follow()) {
            Geth geth = parties.geth();
            ServedGeneration first = parties.status(0).getView().getServing();
            // 156 rows, and then 39 more: 202 with the 7 of the system contracts. The limit is near 177.
            long filled = createContracts(geth, 12, 0);
            mineUntil(geth, filled + CHECK_BLOCKS);
            filled = createContracts(geth, 3, 12);
            long renewal = Math.ceilDiv(filled, CHECK_BLOCKS) * CHECK_BLOCKS + CHECK_BLOCKS;
            mineUntil(geth, renewal + CHECK_BLOCKS);

            for (int party : List.of(0, 1)) {
                await("a renewal")
                        .until(() -> !parties.status(party)
                                .getView()
                                .getServing()
                                .getSnapshotDigest()
                                .equals(first.getSnapshotDigest()));
                assertThat(parties.status(party)
                                .getView()
                                .getServing()
                                .getBaseEpoch()
                                .getBlockNumber())
                        .isEqualTo(renewal);
            }
            parties.requireGethsProofs(List.of(HardTransactions.created(Geth.SENDER, 0)));
        }
    }

    /** Creates contracts of 13 pages, all different, and returns the block. */
    private static long createContracts(Geth geth, int count, int before) {
        return geth.mine(IntStream.range(before, before + count)
                .mapToObj(i -> HardTransactions.createsCode(24_576 - i))
                .map(creation -> Map.of("data", creation.get("data"), "gas", RandomPrograms.GAS))
                .toList());
    }

    private static void mineUntil(Geth geth, long block) {
        while (geth.head() < block) {
            geth.mine(List.of(HardTransactions.call(Geth.SENDER)));
        }
    }
}
