package org.morphogen.gateway.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.epoch.Epoch;
import org.morphogen.gateway.blocks.FakeChain;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

class ChainHeadTest {
    private static final Duration MAX_AGE = Duration.ofMinutes(2);

    private final FakeChain node = new FakeChain(20);
    private final FakeParties parties = new FakeParties();
    private Instant now = node.header(20).time();

    @SuppressWarnings("NullAway.Init")
    private ChainHead head;

    @SuppressWarnings("NullAway.Init")
    private NamedBlocks names;

    private final class FakeParties implements Parties {
        private List<BlockInfo> window = node.window();
        private boolean hasHeaders = true;

        @Override
        public List<BlockInfo> blocks() {
            return window;
        }

        @Override
        public List<BlockHeader> headers(List<BlockInfo> blocks) {
            return blocks.stream()
                    .map(block -> node.header(block.number()))
                    .filter(header -> hasHeaders && blocks.contains(header.block()))
                    .toList();
        }

        /** One party claims to be up to date. */
        @Override
        public List<PartyHead> heads() {
            Epoch epoch = new Epoch(0, Bytes32.ZERO, window.getLast(), Bytes32.ZERO);
            return List.of(
                    new PartyHead(0, epoch, now, Optional.empty()), new PartyHead(1, epoch, now, Optional.empty()));
        }

        @Override
        public List<String> outages() {
            return List.of();
        }
    }

    private void start(Optional<FakeChain> source, Optional<FakeChain> blocks, Duration refresh)
            throws InterruptedException {
        HeaderTrust trust = new HeaderTrust(
                source.stream().<TrustedSource>map(TrustedNode::new).toList());
        Optional<Upstream> upstream = blocks.map(one -> new Upstream(one, Duration.ZERO, 1));
        HeaderChain chain = new HeaderChain(upstream, trust);
        head = new ChainHead(parties, trust, chain, new HeadSettings(refresh, MAX_AGE, Duration.ZERO), () -> now);
        names = new NamedBlocks(head, trust, chain, upstream);
        head.poll();
    }

    private void nextBlock() throws InterruptedException {
        parties.window = node.grow(1, "0x").window();
        now = now.plusSeconds(12);
        head.poll();
    }

    private static void assertRefused(ThrowingCallable call, String words) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RpcError.class, e -> assertThat(e.text()).contains(words));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBlockThatIsTooOldIsNotTheLatestButCanBeNamed(boolean hasHeaders) throws InterruptedException {
        parties.hasHeaders = hasHeaders;
        start(Optional.empty(), Optional.empty(), Duration.ZERO);
        now = now.plus(MAX_AGE);
        head.poll();
        assertThat(head.latest()).isEqualTo(node.newest());

        now = now.plusSeconds(5);
        head.poll();

        assertRefused(head::latest, "more than 120 s ago");
        assertThat(head.problems()).containsOnlyKeys("the age of the latest block");
        assertThat(names.withState(new BlockName.OfNumber(20))).isEqualTo(node.newest());
    }

    @Test
    void partiesOfAnEarlierReleaseGetTheirHeadersFromTheUpstream() throws InterruptedException {
        parties.hasHeaders = false;
        start(Optional.empty(), Optional.empty(), Duration.ZERO);
        assertRefused(() -> names.header(head.latest()), "--upstream URL");

        start(Optional.empty(), Optional.of(node), Duration.ZERO);
        assertThat(names.header(head.latest())).isEqualTo(node.header(20));
    }

    @Test
    void theLatestBlockWaitsForTheSourceAndSaysWhenThatFallsBehind() throws InterruptedException {
        start(Optional.of(new FakeChain(19)), Optional.empty(), Duration.ZERO);
        assertThat(head.latest().number()).isEqualTo(19);
        assertThat(head.problems()).isEmpty();
        assertRefused(() -> names.withState(new BlockName.OfNumber(20)), "blocks 13 to 19 can be read");

        for (int i = 0; i < 5; i++) {
            nextBlock();
        }

        assertThat(head.problems().values()).singleElement().asString().contains("has fallen behind");
    }

    @Test
    void partiesOnAnotherChainGetNoAnswerThrough() throws InterruptedException {
        start(Optional.of(new FakeChain(18).grow(4, "0x01")), Optional.empty(), Duration.ZERO);

        assertRefused(head::latest, "another block 20");
        assertRefused(() -> names.withState(new BlockName.OfNumber(17)), "another block 20");
    }

    @Test
    void aTrueNewestBlockDoesNotVouchForAForgedOneBeforeIt() throws InterruptedException {
        List<BlockInfo> window = new ArrayList<>(node.window());
        window.set(3, new BlockInfo(16, window.get(3).hash(), Bytes32.ZERO));
        parties.window = window;
        start(Optional.of(node), Optional.empty(), Duration.ZERO);

        assertRefused(() -> names.withState(new BlockName.OfNumber(16)), "another block 16");
        assertThat(names.withState(new BlockName.OfNumber(15)))
                .isEqualTo(node.header(15).block());
    }

    @Test
    void theLatestBlockMovesOnceInTheTimeOfARefresh() throws InterruptedException {
        start(Optional.empty(), Optional.empty(), Duration.ofSeconds(30));
        List<Long> latest = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            nextBlock();
            latest.add(head.latest().number());
        }

        assertThat(latest).containsExactly(20L, 20L, 23L, 23L, 23L, 26L);
    }
}
