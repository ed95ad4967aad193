package org.morphogen.coordinator.following.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.coordinator.feed.RawChain;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.probe.ExecutionClientReport;
import org.morphogen.protocol.v1.BlobSchedule;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ExecutionFork;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.rlp.Rlp;

class ChainFactsWatchTest {
    private static final ClusterView EARLIER = ClusterView.newBuilder()
            .setServesBlocks(true)
            .setSafeBlock(3)
            .setChainId(5)
            .setPastAmsterdam(true)
            .setFork(ExecutionFork.newBuilder().setName("prague"))
            .build();

    private final RawChain chain = new RawChain(20, 10);
    private JsonRpcServer node;
    private ChainFactsWatch watch;

    @BeforeEach
    void start() throws IOException {
        node = new JsonRpcServer(chain);
        watch = new ChainFactsWatch(List.of(new ExecutionClientProbe(node.url(), true)));
    }

    @AfterEach
    void stop() {
        watch.close();
        node.close();
    }

    @Test
    void statesWhatTheClientTellsAndKeepsItDuringAnOutage() throws InterruptedException {
        chain.tag("finalized", 0);
        watch.poll();
        ClusterView told = ClusterView.newBuilder()
                .setChainId(1337)
                .setFinalizedBlock(0)
                .setBlobSchedule(BlobSchedule.newBuilder()
                        .setSince(77)
                        .setTarget(6)
                        .setMax(9)
                        .setBaseFeeUpdateFraction(5_007_716))
                .setServesBlocks(true)
                .build();
        assertThat(stated(watch, EARLIER)).isEqualTo(told);

        node.close();
        poll(2 * ChainFactsWatch.POLLS_PER_TRIAL);

        assertThat(stated(watch, ClusterView.getDefaultInstance())).isEqualTo(told);
        assertThat(watch.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 10, cancun", "5, 17, prague", "5, 18, osaka", "7, 18, amsterdam"})
    void aKnownForkIsStatedWithItsTimes(int contracts, int precompiles, String name) throws InterruptedException {
        chain.tellsContracts(contracts, precompiles);

        watch.poll();

        assertThat(stated(watch, EARLIER).getPastAmsterdam()).isFalse();
        assertThat(stated(watch, EARLIER).getFork())
                .isEqualTo(ExecutionFork.newBuilder()
                        .setName(name)
                        .setSince(77)
                        .setUntil(99)
                        .build());
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false", "6, 18, false", "8, 18, true", "7, 19, true"})
    void anUnknownForkGetsNoName(int contracts, int precompiles, boolean isPast) throws InterruptedException {
        chain.tellsContracts(contracts, precompiles);

        watch.poll();

        assertThat(stated(watch, EARLIER).hasFork()).isFalse();
        assertThat(stated(watch, EARLIER).getPastAmsterdam()).isEqualTo(isPast);
    }

    @Test
    void aNewLeaderKeepsWhatItDoesNotKnowYetUnlessItHasNoClient() {
        assertThat(stated(watch, EARLIER)).isEqualTo(EARLIER);
        assertThat(stated(new ChainFactsWatch(List.of()), EARLIER)).isEqualTo(ClusterView.getDefaultInstance());
    }

    @Test
    void aClientThatIsAwayAtARestartLeavesTheChainId() throws InterruptedException {
        node.close();
        watch.poll();

        assertThat(stated(watch, EARLIER)).isEqualTo(EARLIER);
    }

    @ParameterizedTest
    @CsvSource({"0x539, 1337, 1337", "0x1, 5, 0", "0x0, 5, 1337", "main, 5, 1337"})
    void aStatedChainIdChangesOnlyIfAllClientsTellTheNewOne(String ofSpare, long afterFive, long afterNone)
            throws IOException, InterruptedException {
        RawChain other = new RawChain(20, 10);
        other.tellsChainId(ofSpare);
        try (JsonRpcServer spare = new JsonRpcServer(other);
                ChainFactsWatch both = new ChainFactsWatch(List.of(
                        new ExecutionClientProbe(spare.url(), true), new ExecutionClientProbe(node.url(), true)))) {
            both.poll();

            assertThat(stated(both, EARLIER).getChainId()).isEqualTo(afterFive);
            assertThat(stated(both, ClusterView.getDefaultInstance()).getChainId())
                    .isEqualTo(afterNone);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"debug_getRawBlock", "debug_getRawReceipts"})
    void aMissingMethodIsAWarningAtOnce(String method) throws InterruptedException {
        chain.doesNotKnow(method);

        watch.poll();

        assertThat(stated(watch, EARLIER).getServesBlocks()).isFalse();
        assertThat(watch.warnings()).singleElement().satisfies(warning -> {
            assertThat(warning.getKind()).isEqualTo(PartyWarning.Kind.BLOCKS_UNAVAILABLE);
            assertThat(warning.getDescription()).contains("does not serve " + method);
            assertThat(warning.getAdvice()).contains("--http.api eth,debug,web3");
        });
        try (ExecutionClientProbe probe = new ExecutionClientProbe(node.url(), true)) {
            ExecutionClientReport report = probe.report();
            assertThat(report.warnings()).anyMatch(warning -> warning.contains(method));
            assertThat(report.lacks()).isEmpty();
        }
    }

    @Test
    void receiptsMayBeWrappedInStrings() throws InterruptedException {
        chain.sendsReceiptsAs(Rlp::string);
        watch.poll();

        assertThat(stated(watch, ClusterView.getDefaultInstance()).getServesBlocks())
                .isTrue();
        assertThat(watch.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0x02, 0xb9, 0xc0})
    void receiptsThatMissTheRootAreNotServed(int onlyByte) throws InterruptedException {
        chain.sendsReceiptsAs(_ -> new byte[] {(byte) onlyByte});
        poll(ChainFactsWatch.FAILED_TRIALS);

        assertThat(stated(watch, EARLIER).getServesBlocks()).isFalse();
        assertThat(watch.warnings().getFirst().getDescription()).contains("receipts that do not match the header");
    }

    @Test
    void anotherFailureCountsOnlyIfItLasts() throws InterruptedException {
        chain.keepsReceiptsFrom(21);

        poll(ChainFactsWatch.FAILED_TRIALS - 1);
        assertThat(stated(watch, EARLIER).getServesBlocks()).isTrue();
        poll(1);
        assertThat(stated(watch, EARLIER).getServesBlocks()).isFalse();

        chain.keepsReceiptsFrom(0);
        poll(ChainFactsWatch.POLLS_PER_TRIAL);
        assertThat(stated(watch, ClusterView.getDefaultInstance()).getServesBlocks())
                .isTrue();
        assertThat(watch.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"9, 0", "10, 1"})
    @Tag("slow")
    void receiptsMayBePrunedOnlyBeforeTheServedBlocks(long oldest, int warnings) throws InterruptedException {
        chain.growTo(8_200, 'a');
        chain.keepsReceiptsFrom(oldest);

        watch.poll();

        assertThat(stated(watch, ClusterView.getDefaultInstance()).getServesBlocks())
                .isTrue();
        assertThat(watch.warnings())
                .hasSize(warnings)
                .allMatch(one -> one.getKind() == PartyWarning.Kind.HISTORY_PRUNED);
    }

    private void poll(int times) throws InterruptedException {
        for (int i = 0; i < times; i++) {
            watch.poll();
        }
    }

    private static ClusterView stated(ChainFactsWatch watch, ClusterView before) {
        ClusterView.Builder view = ClusterView.newBuilder();
        watch.state(view, before);
        return view.build();
    }
}
