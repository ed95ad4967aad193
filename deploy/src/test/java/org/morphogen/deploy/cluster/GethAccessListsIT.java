package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.probe.ExecutionClientReport;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.party.process.FreePorts;
import org.morphogen.snapshot.BlockInfo;

/** From Amsterdam on, the pinned geth feeds a party without any of its debug calls. */
@Tag("slow")
class GethAccessListsIT {
    /** Writes 42 to slot 1, reads slot 2, and deploys the code 0x33. */
    private static final String CREATION = "0x602a60015560025450603360005360016000f3";

    @Test
    void thePublicCallGivesEveryKindOfChange(@TempDir Path folder) throws Exception {
        var _ = Geth.init(GethParties.program(), folder, new GethGenesis().fork("amsterdam", 0));
        try (FreePorts ports = new FreePorts();
                Geth geth = Geth.start(GethParties.program(), folder, ports.next(), "--http.api=eth");
                JsonRpcFeed feed = new JsonRpcFeed(geth.url(), FeedLimits.DEFAULT);
                ExecutionClientProbe probe = new ExecutionClientProbe(geth.url(), true)) {
            JsonNode first = geth.call("eth_getBlockByNumber", "0x0", false);
            BlockInfo genesis = BlockInfo.parse(
                    0, first.path("hash").asText(), first.path("stateRoot").asText());
            geth.mine(List.of(Map.of("input", CREATION, "value", "0x5", "gas", Anvil.hex(2_000_000))));

            ExecutionClientReport report = probe.report();
            FeedStep step = feed.next(List.of(genesis), ChangeScope.CHECKED_STATE, Duration.ZERO);

            assertThat(report.lacks()).isEmpty();
            assertThat(report.facts()).containsEntry("access lists", "by eth_getBlockAccessList");
            assertThat(probe.chainFacts().isPastAmsterdam()).isFalse();
            assertThat(probe.chainFacts().fork().orElseThrow().getName()).isEqualTo("amsterdam");
            BlockChanges changes = ((FeedStep.Append) step).changes();
            assertThat(changes.raw().accessList()).isPresent();
            assertThat(changes.codes()).containsExactly(ContractCode.of(new byte[] {0x33}));
            assertThat(changes.slots()).extracting(SlotChange::after).contains(Optional.of(StorageWords.of(42)));
        }
    }
}
